# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the steps of deploy.yml and preview.yml as they are written, against a stand-in of GitHub's API.

Paths, fields and parameters are those of GitHub's OpenAPI description (npm @octokit/openapi-types 30.0.0, types.d.ts:
workflow-run, job, environment-approvals, pull-request). It does not state the order of runs. That the newest is first,
and that a re-run keeps its place and created_at, is reported in Team-Commonly/commonly#1216.
"""

from __future__ import annotations

import http.server
import json
import re
import shutil
import threading
import urllib.parse

import pytest
import yaml
from plays import REPOSITORY, write_files
from projects import Machine

FILES = REPOSITORY / "roles/init/files"
JOBS = yaml.safe_load((FILES / "workflows/deploy.yml").read_text())["jobs"]
ROLLBACK = yaml.safe_load((FILES / "workflows/rollback.yml").read_text())
PREVIEW = yaml.safe_load((FILES / "workflows/preview.yml").read_text())
OWN = 500
CI = """#!/bin/sh
case $1 in
build) echo built ;;
current) echo "of-$2" ;;
deploy | undo) echo "$* $IMAGE" >> "$HOME/calls" ;;
esac
"""
STAGING, PROD, PROMOTED = "deploy staging built", "deploy prod built", "deploy prod of-staging"
REVIEW = {"state": "approved", "environments": [{"name": "approval"}], "user": {"login": "ana"}}
APPROVED = {"reviewers": "true", "reviews": [REVIEW]}


def run(number, sha="own", **results):
    """A run, created in the second `number`. `results` are those of a job's step Deploy, one word for each attempt."""
    jobs = []
    for name, words in results.items():
        (title,) = [step["name"] for step in JOBS[name]["steps"] if step.get("id") == "deploy"]
        for attempt, word in enumerate(words.split(), 1):
            ended = word not in ("queued", "in_progress")
            step = {"name": title, "status": "completed" if ended else word, "conclusion": word if ended else None}
            job = {"name": JOBS[name]["name"], "run_attempt": attempt, "conclusion": step["conclusion"]}
            jobs.append({**job, "steps": [step]})
    time = f"2026-01-01T00:{number // 60:02}:{number % 60:02}Z"
    times = {"created_at": time, "run_started_at": time}
    return {"id": number, "run_number": number, "head_sha": sha, "html_url": f"runs/{number}", "jobs": jobs, **times}


def rollback(number, environment, again=0):
    title = ROLLBACK.get("run-name", ROLLBACK["name"]).replace("${{ inputs.environment }}", environment)
    return {**run(number), "display_title": title, "run_started_at": run(again or number)["created_at"]}


class Api(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        path, _mark, text = self.path.removeprefix("/repos/team/shop/").removeprefix("actions/").partition("?")
        query = dict(urllib.parse.parse_qsl(text))
        needed = "pull-requests" if path.startswith("pulls/") else "actions"
        if needed not in self.headers["Authorization"] or path not in self.server.answers:
            return self.send_error(404)
        answer = self.server.answers[path]
        if path.endswith("/jobs") and query.get("filter") != "all":
            answer = [job for job in answer if job["run_attempt"] == answer[-1]["run_attempt"]]
        if key := {"jobs": "jobs", "runs": "workflow_runs"}.get(path.rpartition("/")[2]):
            size, page = min(int(query.get("per_page", 30)), 100), int(query.get("page", 1))
            answer = {key: answer[(page - 1) * size : page * size]}
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(answer).encode())


def answers_of(case):
    # A re-run, so its start is later than everything else.
    own = {**run(OWN, staging="queued", prod="queued"), "run_started_at": run(999)["created_at"], **case.get("own", {})}
    runs = sorted([own, *case.get("runs", ())], key=lambda each: -each["id"])
    return {
        "workflows/deploy.yml/runs": runs,
        "workflows/rollback.yml/runs": case.get("rollbacks", []),
        f"runs/{OWN}": own,
        f"runs/{OWN}/approvals": case.get("reviews", []),
        **{f"runs/{each['id']}/jobs": each["jobs"] for each in runs},
    }


def applies(item, context, passed):
    """Its `if`. One without a status function also needs all before it to have passed."""
    text = item.get("if", "True")
    functions = {"!cancelled()": "True", "always()": "True", "failure()": str(not passed)}
    if not passed and not any(name in text for name in functions):
        return False
    for old, new in {**functions, "hashFiles('Dockerfile')": "'hash'", "&&": "and", "||": "or"}.items():
        text = text.replace(old, new)
    return eval(re.sub(r"\w+(\.\w+)+", lambda name: repr(context.get(name[0], "")), text))


def filled(values, context):
    def value_of(expression):
        return context.get(expression[1], "")

    return {name: re.sub(r"\$\{\{ (.*?) }}", value_of, text) for name, text in values.items()}


def run_job(machine, job, context, log):
    """Its result and its outputs. An environment holds nothing back, as in a private repository."""
    context = {**context, "github.token": ",".join(job.get("permissions", ()))}
    output, passed = machine.home / "output", True
    for step in job["steps"]:
        if "run" not in step or not applies(step, context, passed):
            continue
        output.write_text("")
        variables = filled(step.get("env", {}), context)
        code, shown = machine.run("bash", "-ec", step["run"], GITHUB_OUTPUT=str(output), **variables)
        log.append(shown)
        passed = passed and code == 0
        context[f"steps.{step.get('id')}.outcome"] = "failure" if code else "success"
        for name, value in re.findall(r"(\w+)=(.*)", output.read_text()):
            context[f"steps.{step['id']}.outputs.{name}"] = value
    return "success" if passed else "failure", filled(job.get("outputs", {}), context)


def run_jobs(machine, jobs, context):
    result, log = "success", []
    for name, job in jobs.items():
        runs = applies(job, context, result == "success")
        result, outputs = run_job(machine, job, context, log) if runs else ("skipped", {})
        context[f"needs.{name}.result"] = result
        context.update({f"needs.{name}.outputs.{key}": value for key, value in outputs.items()})
    return log


@pytest.fixture(scope="module")
def api():
    with http.server.HTTPServer(("127.0.0.1", 0), Api) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def check(tmp_path, api):
    def run_workflow(case, deployed, told):
        api.answers = {} if case.get("no_api") else answers_of(case)
        github = {
            "GITHUB_API_URL": f"http://127.0.0.1:{api.server_port}",
            "GITHUB_REPOSITORY": "team/shop",
            "GITHUB_RUN_ID": str(OWN),
            "GITHUB_EVENT_NAME": "workflow_dispatch" if "manual" in case else "push",
        }
        machine = Machine(tmp_path, environment={**github, "no_proxy": "*"})
        inventories = {f"project/inventories/{name}/hosts.yml": "" for name in case.get("only", ("staging", "prod"))}
        write_files(tmp_path, {"project/tools/ci": CI, "calls": "", **inventories})
        (machine.project / "tools/ci").chmod(0o755)
        shutil.copy(FILES / "ci_decide.py", machine.project / "tools")
        context = {"inputs.environment": case.get("manual", ""), "vars.REVIEWERS": case.get("reviewers", "")}
        log = run_jobs(machine, JOBS, context)
        assert (tmp_path / "calls").read_text().splitlines() == deployed, log
        assert told in "".join(log)

    return run_workflow


@pytest.mark.parametrize(
    ("case", "deployed", "told"),
    [
        ({}, [STAGING], "run Deploy by hand"),
        ({"only": ["prod"]}, [], "run Deploy by hand"),
        ({"only": ["prod"], "manual": "prod"}, [PROD], ""),
        ({"only": ["prod"], "manual": "staging"}, [], "Accepted is one with an inventory: prod"),
        (APPROVED, [STAGING, PROD], "Approved by ana"),
        ({**APPROVED, "manual": "staging"}, [STAGING], ""),
        ({"reviewers": "true"}, [STAGING], "nobody has approved"),
        ({"reviewers": "true", "only": ["prod"], "manual": "prod"}, [], "nobody has approved"),
        ({**APPROVED, "reviews": [{**REVIEW, "state": "rejected"}]}, [STAGING], "nobody has"),
        ({**APPROVED, "reviews": [{**REVIEW, "environments": [{"name": "staging"}]}]}, [STAGING], "nobody has"),
        ({"reviewers": "ana"}, [], "REVIEWERS is 'ana'. Accepted is true"),
    ],
)
def test_production_needs_a_manual_run_or_a_real_approval(check, case, deployed, told):
    check(case, deployed, told)


@pytest.mark.parametrize(
    ("case", "deployed", "told"),
    [
        ({"runs": [run(1, staging="failure success"), run(2, staging="skipped")]}, [PROMOTED], ""),
        ({}, [], "No run has deployed there"),
        ({"runs": [run(1, "older", staging="success")]}, [], "older (success)"),
        ({"runs": [run(1, staging="success failure")]}, [], "own (failure)"),
        ({"runs": [run(1, staging="success"), run(501, "newer", staging="in_progress")]}, [], "newer (in_progress)"),
        ({"runs": [run(1, staging="success")], "rollbacks": [rollback(2, "staging")]}, [], "A rollback of staging"),
    ],
)
def test_a_manual_run_promotes_only_what_staging_runs(check, case, deployed, told):
    check({**case, "manual": "prod"}, deployed, told)


@pytest.mark.parametrize(
    ("case", "deployed", "told"),
    [
        ({"runs": [run(501, staging="success")]}, [], "A newer run has deployed to staging: runs/501"),
        ({"runs": [run(501, prod="success")]}, [STAGING], "A newer run has deployed to prod"),
        ({"runs": [run(501, staging="cancelled skipped")]}, [], "A newer run"),
        ({"runs": [run(501, staging="success"), *map(run, range(502, 602))]}, [], "runs/501"),
        ({"runs": [run(1, prod="success"), run(501, prod="queued"), run(502, prod="skipped")]}, [STAGING, PROD], ""),
        ({"rollbacks": [rollback(501, "prod")]}, [STAGING], "A rollback of prod"),
        ({"rollbacks": [rollback(2, "staging"), rollback(1, "staging", again=501)]}, [], "A rollback of staging"),
        ({"rollbacks": [rollback(499, "prod")]}, [STAGING, PROD], ""),
        ({"own": {"jobs": []}}, [], "This run has no job 'Deploy to staging'"),
        ({"no_api": True}, [], "cannot be read"),
    ],
)
def test_an_old_run_undoes_neither_a_newer_one_nor_a_rollback(check, case, deployed, told):
    check({**APPROVED, **case}, deployed, told)


DIGEST = "sha256:" + "a" * 64
PREVIEWS = json.dumps({"previews": [{"name": name, "url": f"https://{name}.test"} for name in ("pr-1", "pr-12")]})
PROGRAM = f"""#!/bin/bash
echo "${{0##*/}} $*" | tee -a "$HOME/calls" | grep ansible
[ "$1" != login ] || cat > /dev/null
[ "$3" != --digestfile ] || echo {DIGEST} > "$4"
[[ $7 != preview_file=* ]] || echo '{PREVIEWS}' > "${{7:14:-1}}"
[[ $5 != *preview_app=broken* ]]
"""
BUILT = ["preview:candidate .pull-request", "docker save", "skopeo login", "docker://ghcr.io/team/shop/preview:pr-12"]
UP = f"preview_action=up preview_name=pr-12 preview_app= preview_image=ghcr.io/team/shop/preview@{DIGEST}"
HEAD = "github.event.pull_request.head.repo.full_name"


@pytest.mark.parametrize(
    ("given", "pull", "calls", "told"),
    [
        ({}, {}, [*BUILT, UP, "statuses/c0ffee .* target_url=https://pr-12.test$"], ""),
        ({}, {"state": "closed"}, ["inventories/prod --extra-vars preview_action=down preview_name=pr-12"], ""),
        ({"vars.PREVIEW_APP": "broken"}, {}, [*BUILT, "preview_app=broken"], ""),
        ({"vars.PREVIEW_APP": "a b=c"}, {}, BUILT, "APP is 'a b=c'"),
        ({"vars.PREVIEWS": ""}, {}, [], ""),
        ({"vars.PREVIEWS": "true"}, {}, [], "PREVIEWS is 'true'"),
        ({"github.event.pull_request.user.type": "Bot"}, {}, [], ""),
        ({HEAD: "other/shop"}, {}, [], ""),
        ({}, {"head": {"repo": None}}, [], "from a fork"),
    ],
)
def test_a_preview_follows_its_pull_request(tmp_path, api, given, pull, calls, told):
    api.answers = {"pulls/12": {"state": "open", "head": {"sha": "c0ffee", "repo": {"full_name": "team/shop"}}, **pull}}
    github = {"GITHUB_API_URL": f"http://127.0.0.1:{api.server_port}", "GITHUB_REPOSITORY": "team/shop"}
    machine = Machine(tmp_path, environment={**github, "no_proxy": "*"})
    files = {f"bin/{name}": PROGRAM for name in ("docker", "skopeo", "ansible-playbook", "gh")}
    files["project/tools/ci"] = f'#!/bin/sh\n[ "$1" = install ] || exec bash {FILES}/ci "$@"'
    write_files(tmp_path, {**files, "calls": "", "project/inventories/prod/hosts.yml": ""})
    (machine.project / "tools/ci").chmod(0o755)
    shutil.copy(FILES / "ci_decide.py", machine.project / "tools")
    context = {"vars.PREVIEWS": "prod", "github.event.number": "12", "github.repository": "team/shop"}
    log = run_jobs(machine, PREVIEW["jobs"], {**context, HEAD: "team/shop", **given})
    made = (tmp_path / "calls").read_text().splitlines()
    assert len(made) == len(calls) and all(map(re.search, calls, made)) and told in "".join(log), (made, log)


def test_a_job_with_the_files_of_a_pull_request_has_no_secrets():
    assert list(PREVIEW["on"]) == ["pull_request_target"]
    texts = {name: json.dumps(job) for name, job in PREVIEW["jobs"].items()}
    assert [name for name, text in texts.items() if '"ref"' in text] == ["build"]
    assert [name for name, text in texts.items() if re.search("secrets|environment|RUNNER", text)] == ["preview"]
