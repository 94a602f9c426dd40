# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a scheduled job now, on its host or in its cluster."""

from __future__ import annotations

import os
import time

import click

from corrente import processes
from corrente.errors import Failure
from corrente.layout import Layout
from corrente.pods import APP, PART, START_SECONDS, Object, Pods
from corrente.project import Project
from corrente.remote import RUN, current_release

GOES_ON = "It goes on if you press Ctrl-C."


def on_host(project: Project, layout: Layout, app: str, host: str | None) -> int:
    """Returns the job's exit status."""
    remote, _release = current_release(project, layout.members(app, host), app)
    active = remote.ask(RUN, "job_host", root=remote.host.root, app=app)
    if active and active != remote.host.name and not host:
        remote, _release = current_release(project, layout.members(app, active), app)
    click.echo(f"Running {app} on {remote.host.name}. {GOES_ON}", err=True)
    return remote.attach("run_job", False, root=remote.host.root, app=app)


def outcome_of(job: Object) -> str:
    """Returns Complete or Failed, or nothing while a Job runs."""
    reached = [each["type"] for each in job.get("status", {}).get("conditions", ()) if each["status"] == "True"]
    return next((kind for kind in ("Complete", "Failed") if kind in reached), "")


def in_cluster(pods: Pods) -> int:
    """Returns 0 if the job has succeeded."""
    app, name = pods.tier.name, f"{pods.name}-now-{os.urandom(4).hex()}"
    if not all(map(outcome_of, pods.get("jobs", f"--selector={APP}={pods.name},{PART}=job")["items"])):
        raise Failure(f"{app} is running.", f"{pods.project.command(f'logs {app} -f')} shows its output.")
    pods.call("create", "job", name, f"--from=cronjob/{pods.name}")
    click.echo(f"Running {app} as the Job {name}. {GOES_ON}", err=True)
    deadline, has_output = time.monotonic() + START_SECONDS, False
    while not (outcome := outcome_of(pods.get("job", name))) or not has_output:
        found = pods.get("pods", f"--selector=batch.kubernetes.io/job-name={name}")["items"]
        if not has_output and any(pod["status"]["phase"] != "Pending" for pod in found):
            with processes.started(pods.kubectl("logs", "--follow", "--container=app", f"job/{name}")) as process:
                processes.status_of(process)
            has_output = True
        elif not has_output and (outcome or time.monotonic() > deadline):
            raise Failure(f"The pod of {name} has not started.", "`kubectl get events` has the cause.")
        time.sleep(0.5)
    return int(outcome != "Complete")
