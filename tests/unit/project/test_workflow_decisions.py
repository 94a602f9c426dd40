# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the steps of deploy.yml as they are written, against a stand-in of GitHub's API. tools/ci records its calls.

Paths, fields and parameters are those of GitHub's OpenAPI description (npm @octokit/openapi-types 30.0.0, types.d.ts:
workflow-run, job, environment-approvals). It does not state the order of runs. That the newest is first, and that a
re-run keeps its place and created_at, is reported in Team-Commonly/commonly#1216.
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
        path, _mark, text = self.path.removeprefix("/repos/team/shop/actions/").partition("?")
        query = dict(urllib.parse.parse_qsl(text))
        if self.headers["Authorization"] != "Bearer actions-read" or path not in self.server.answers:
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
    context = {**context, "github.token": f"actions-{job.get('permissions', {}).get('actions')}"}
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
        machine, log = Machine(tmp_path, environment={**github, "no_proxy": "*"}), []
        inventories = {f"project/inventories/{name}/hosts.yml": "" for name in case.get("only", ("staging", "prod"))}
        write_files(tmp_path, {"project/tools/ci": CI, "calls": "", **inventories})
        (machine.project / "tools/ci").chmod(0o755)
        shutil.copy(FILES / "ci_decide.py", machine.project / "tools")
        context = {"inputs.environment": case.get("manual", ""), "vars.REVIEWERS": case.get("reviewers", "")}
        result = "success"
        for name, job in JOBS.items():
            runs = applies(job, context, result == "success")
            result, outputs = run_job(machine, job, context, log) if runs else ("skipped", {})
            context[f"needs.{name}.result"] = result
            context.update({f"needs.{name}.outputs.{key}": value for key, value in outputs.items()})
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
