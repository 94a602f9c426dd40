"""Decides what a run of .github/workflows/deploy.yml or preview.yml may deploy. It only reads, from GitHub's API.

python3 tools/ci_decide.py plan            choose the environments of this run
python3 tools/ci_decide.py staged          fail unless staging runs this commit
python3 tools/ci_decide.py approved        fail unless a reviewer has approved, where $REVIEWERS is true
python3 tools/ci_decide.py newest NAME     fail if a newer run has deployed there, or a rollback was requested since
python3 tools/ci_decide.py preview         choose whether pull request $NUMBER has a preview, and of which commit
"""

from __future__ import annotations

import itertools
import json
import os
import sys
import typing as t
import urllib.request

# The names in deploy.yml. GitHub's API does not give the ids of jobs and steps.
JOBS = {"staging": "Deploy to staging", "prod": "Promote to production"}
STEP = "Deploy"
PAGE_SIZE = 100


class Refusal(Exception):
    """Why this run must not deploy."""


class Run(t.TypedDict):
    """A re-run changes only run_started_at. Times are in UTC and in one format, so they compare as text."""

    id: int
    run_number: int
    head_sha: str
    display_title: str
    html_url: str
    created_at: str
    run_started_at: str


class Plan(t.NamedTuple):
    """With ``promote``, the image is that of staging, and nothing is built."""

    staging: bool
    prod: bool
    promote: bool


def plan(target: str, reviewers: bool, inventories: t.Sequence[str]) -> Plan:
    """``target`` is the environment of a manual run, and empty for a push."""
    if not target:
        return Plan("staging" in inventories, reviewers and "prod" in inventories, promote=False)
    if target not in inventories:
        raise Refusal(f"The environment is {target!r}. Accepted is one with an inventory: {', '.join(inventories)}.")
    return Plan(target == "staging", target == "prod", promote=target == "prod" and "staging" in inventories)


def has_reviewers() -> bool:
    value = os.environ.get("REVIEWERS", "")
    if value.lower() not in ("", "true", "false"):
        raise Refusal(f"The variable REVIEWERS is {value!r}. Accepted is true, false or nothing.")
    return value.lower() == "true"


def write_plan() -> None:
    inventories = [name for name in JOBS if os.path.isfile(f"inventories/{name}/hosts.yml")]
    chosen = plan(os.environ.get("TARGET", ""), has_reviewers(), inventories)
    with open(os.environ["GITHUB_OUTPUT"], "a", encoding="utf-8") as output:
        for name, value in chosen._asdict().items():
            print(f"{name}={json.dumps(value)}", file=output)
    if "prod" in inventories and not chosen.prod:
        print("::notice::This run does not deploy to production. For that, run Deploy by hand, and choose prod.")


def get(path: str, section: str = "actions") -> t.Any:
    url = f"{os.environ['GITHUB_API_URL']}/repos/{os.environ['GITHUB_REPOSITORY']}/{section}/{path}"
    request = urllib.request.Request(url, headers={"Accept": "application/vnd.github+json"})
    request.add_unredirected_header("Authorization", f"Bearer {os.environ['GITHUB_TOKEN']}")
    try:
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.load(answer)
    except (OSError, ValueError) as error:
        raise Refusal(f"{url} cannot be read: {error}.") from None


def listed(path: str, key: str, query: str = "") -> t.Iterator[t.Any]:
    for page in itertools.count(1):
        items = get(f"{path}?per_page={PAGE_SIZE}&page={page}{query}")[key]
        yield from items
        if len(items) < PAGE_SIZE:
            return


def runs_of(workflow: str) -> t.Iterator[Run]:
    """The newest first."""
    return listed(f"workflows/{workflow}/runs", "workflow_runs")


def attempts_of(run: Run, environment: str) -> list[t.Any]:
    """The run's jobs for that environment, the last attempt first."""
    jobs = [job for job in listed(f"runs/{run['id']}/jobs", "jobs", "&filter=all") if job["name"] == JOBS[environment]]
    return sorted(jobs, key=lambda job: job["run_attempt"], reverse=True)


def result_of(attempts: t.Iterable[t.Any]) -> str:
    """The result of the last deployment that has begun. Empty if none has."""
    for job in attempts:
        if job["conclusion"] == "success":
            return "success"
        for step in job.get("steps", ()):
            begun = step["status"] in ("in_progress", "completed") and step["conclusion"] != "skipped"
            if step["name"] == STEP and begun:
                return str(step["conclusion"] or step["status"])
    return ""


def check_no_rollback_since(run: Run, environment: str) -> None:
    """One that still waits counts too: after another deployment, it would return to the wrong release."""
    elsewhere = [f"Roll back {name}" for name in JOBS if name != environment]
    for rollback in runs_of("rollback.yml"):
        if rollback["display_title"] not in elsewhere and rollback["run_started_at"] >= run["created_at"]:
            raise Refusal(
                f"A rollback of {environment} was requested after run {run['run_number']}: {rollback['html_url']}. "
                f"To deploy to {environment} again, start a new run."
            )


def check_newest(own: Run, environment: str) -> None:
    if not attempts_of(own, environment):
        raise Refusal(f"This run has no job {JOBS[environment]!r}. Put its new name into JOBS in tools/ci_decide.py.")
    for run in runs_of("deploy.yml"):
        if run["created_at"] < own["created_at"]:
            break
        if run["run_number"] > own["run_number"] and result_of(attempts_of(run, environment)):
            raise Refusal(f"A newer run has deployed to {environment}: {run['html_url']}.")
    check_no_rollback_since(own, environment)


def check_staged(own: Run) -> None:
    for run in runs_of("deploy.yml"):
        result = result_of(attempts_of(run, "staging"))
        if not result:
            continue
        if result != "success" or run["head_sha"] != own["head_sha"]:
            last = f"The last deployment there is of {run['head_sha']} ({result}): {run['html_url']}."
            raise Refusal(f"Deploy {own['head_sha']} to staging first. {last}")
        check_no_rollback_since(run, "staging")
        return
    raise Refusal(f"Deploy {own['head_sha']} to staging first. No run has deployed there.")


def check_approved(own: Run) -> None:
    """GitHub starts the job at once if the environment has no reviewers, or if the plan does not include them."""
    for review in get(f"runs/{own['id']}/approvals"):
        if review["state"] == "approved" and any(each["name"].lower() == "approval" for each in review["environments"]):
            print(f"Approved by {review['user']['login']}.")
            return
    advice = "Give the environment approval required reviewers, or remove the variable and promote by hand."
    raise Refusal(f"The variable REVIEWERS is true, but nobody has approved this run. {advice}")


def write_preview() -> None:
    """From the present state and not from the event, since runs can be late or repeated."""
    environment = os.environ["PREVIEWS"]
    if not os.path.isfile(f"inventories/{environment}/hosts.yml"):
        raise Refusal(f"The variable PREVIEWS is {environment!r}. Accepted is a name in inventories, or nothing.")
    pull = get(os.environ["NUMBER"], "pulls")
    # A deleted fork is null.
    if (pull["head"]["repo"] or {}).get("full_name") != os.environ["GITHUB_REPOSITORY"]:
        raise Refusal("A pull request from a fork gets no preview.")
    with open(os.environ["GITHUB_OUTPUT"], "a", encoding="utf-8") as output:
        print(f"action={'up' if pull['state'] == 'open' else 'down'}", file=output)
        print(f"commit={pull['head']['sha']}", file=output)


def this_run() -> Run:
    return t.cast(Run, get(f"runs/{os.environ['GITHUB_RUN_ID']}"))


def main(words: list[str]) -> None:
    if words == ["plan"]:
        write_plan()
    elif words == ["preview"]:
        write_preview()
    elif words == ["staged"]:
        check_staged(this_run())
    elif words == ["approved"]:
        if has_reviewers() or os.environ["GITHUB_EVENT_NAME"] != "workflow_dispatch":
            check_approved(this_run())
    elif len(words) == 2 and words[0] == "newest" and words[1] in JOBS:
        check_newest(this_run(), words[1])
    else:
        accepted = "plan, preview, staged, approved, newest staging or newest prod"
        raise Refusal(f"The command is {words}. Accepted is {accepted}.")


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except Refusal as refusal:
        sys.exit(f"::error::This job deployed nothing. {refusal}")
