# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the records of a rollout on the hosts, and notifies people."""

from __future__ import annotations

import concurrent.futures
import json
import os
import pathlib
import shlex
import typing as t

from ...module_utils._base.reports import remove_old_runs
from ...module_utils._host.converged import SURROUNDINGS
from .._backup.stores import by_driver
from .._base import hosts_off
from .._rollout.model import Values
from .._rollout.run import aftermath
from .._state import deployed_stores
from .._state.local import report_files
from .session import Answer
from .site import Site

# Requests to hosts that have been sent.
Pending = list[concurrent.futures.Future[Answer]]


def record_converged(site: Site) -> Pending:
    """Stores the fingerprints on the hosts. Without them the next run only takes longer."""
    unchanged, arguments = site.run.record.unchanged, {}
    staged = [SURROUNDINGS, *(tier for tier in site.run.catalog if tier not in unchanged.tiers)]
    has_written = site.run.record.place.has_handed or site.has_configured or not unchanged.services
    inspects_all = has_written or changes_record(site)
    for host, inputs in unchanged.record.items():
        keep = [] if inspects_all else [part for part in inputs if part not in staged]
        arguments[host] = {"inputs": inputs, "keep": keep, "root": site.value("platform_root", host=host)}
    return list(site.ask_hosts(arguments, lambda host, session: session.module("converged", arguments[host])).values())


def record_stores(site: Site) -> Answer:
    """Notes on the controller which stores the platform has now."""
    if site.checks or site.context().left_out:
        return {}
    try:
        deployed_stores.write(site.value("inventory_dir"), by_driver(site.inventory.catalog))
    except OSError as error:
        return {"warnings": [f"The list of the deployed stores was not written. {error}"]}
    return {}


def changes_record(site: Site) -> bool:
    """Tells whether an application has other volumes or routes than the hosts had noted."""
    deployed = site.context().deployed
    for apps in deployed.running.values():
        for name, noted in apps.items():
            wanted = (deployed.validated or {}).get(name, {})
            if any(noted[key] != wanted[key] for key in noted.keys() & wanted.keys()):
                return True
    return False


def publish(site: Site, report: Values, notify: t.Callable[[str, str], None]) -> Pending:
    """Keeps the probe's report on a host, notifies people, and adds the rollout to the overview page."""
    rollout, ending = site.run.record.rollout, site.run.ending(report)
    directory = site.of_run().variables["rollout_reports"]
    remove_old_runs(os.path.dirname(directory))
    pending = []
    if files := report_files(directory, rollout["run"]):
        for host in hosts_off.present(site.value("platform_state_hosts", []))[:1]:
            arguments = {"root": site.value("platform_root", host=host), "reports": files}
            pending.append(site.submit(site.session(host).module, "state_copy", arguments))
    if not ending["notifies"]:
        return pending
    notify(ending["event"], ending["text"])
    if aftermath.has_entry_page(site.context().flag):
        page = pathlib.Path(report.get("directory", directory), "report.html")
        record = {"run": rollout["run"], "started": rollout["started"], "outcome": ending["event"]}
        record["releases"] = aftermath.releases(site.run)
        given = json.dumps({**record, "text": ending["text"], "report": page.read_text() if page.exists() else ""})
        reports = site.of_run("prometheus").variables["__prometheus_reports"]
        command = shlex.join(["/usr/local/bin/platform-watch", "rollouts", "--directory", reports])
        hosts = site.inventory.groups.get("prometheus", ())
        pending += site.ask_hosts(hosts, lambda _host, session: session.command(command, given)).values()
    return pending
