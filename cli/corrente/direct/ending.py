# SPDX-License-Identifier: GPL-3.0-or-later
"""The last lines of a rollout, for the operator."""

from __future__ import annotations

import os
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import image_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.display import measured, measurement
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.reports import archive_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.session import Answer, Channel
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.site import Site
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.answers import ProbeAnswer
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import BACK, FAILED, Run
from corrente.errors import Failure, Stale
from corrente.summary import addresses_of, version_of


def running(site: Site, tiers: t.Iterable[str]) -> dict[str, dict[str, str]]:
    """By application and host, the image that runs there now. Empty where the host does not say."""
    found: dict[str, dict[str, str]] = {}
    for tier in tiers:
        roots = {host: site.value("platform_root", host=host) for host in site.run.catalog[tier]["hosts"]}

        def ask(host: str, session: Channel, tier: str = tier, roots: Values = roots) -> Answer:
            return session.module("release", {"state": "reported", "tier": tier, "root": roots[host]})

        for host, answer in site.on_hosts(roots, ask).items():
            found.setdefault(tier, {})[host] = described(answer, site.run.staged(tier, host).get("current", ""))
    return found


def described(answer: Values, before: str) -> str:
    """``answer`` is that of the module release. ``before`` is the release from before the run."""
    if answer.get("failed"):
        return "unknown, since the host does not answer"
    if answer["state"] == "new":
        return "nothing"
    if not answer["current"]:
        return "two releases, since the switch has not ended"
    images = answer["release_images"].get(answer["current"]) or [""]
    return f"{image_name(images[0])}, {'as before' if answer['current'] == before else 'changed by this run'}"


def changing(site: Site) -> list[str]:
    return [tier for tier, planned in site.run.plan["tiers"].items() if planned["new"] or planned["roll"]]


def say_success(driver: Driver, done: str) -> None:
    site, run = driver.site, driver.site.run
    if not run.plan["changes"]:
        site.controller.echo("\n".join(run.plan["table"]))
        return
    seconds = f"{time.monotonic() - driver.display.began:.0f} s"
    lines = [f"{done} in {seconds}."]
    for tier in changing(site):
        if run.back_to or tier not in site.inventory.applications():
            staged: Values = run.staged(tier, run.answering(tier)[0])
            image = (staged["release_images"].get(staged["release"]) or [""])[0]
        else:
            image = site.context().deployed.applications.image_of(tier).reference
        lines.append(" ".join([f"  {tier} {version_of(image)}", *addresses_of(site.inventory, tier)]))
    site.controller.echo("\n".join([*lines, *measured(driver.engine.report)]))


def failure(driver: Driver, findings: t.Sequence[str], advice: str) -> Failure:
    """The cause, the last lines of the logs, what runs now, and the next command."""
    site, run = driver.site, driver.site.run
    lines = [line for finding in findings for line in finding.splitlines()]
    for (tier, host), logged in run.record.logs.items():
        archive = os.path.relpath(archive_of(site.of_run().variables["rollout_reports"], tier, host))
        new = [f"    {line}" for line in logged if not any(line in shown for shown in lines)]
        lines += [f"Last lines of {tier} on {host} (more in {archive}):", *new] if new else [f"More is in {archive}."]
    lines += measured(driver.engine.report)
    for tier, hosts in running(site, changing(site) if run.outcomes else ()).items():
        for text in dict.fromkeys(hosts.values()):
            lines.append(f"Running now: {tier} on {', '.join(host for host in hosts if hosts[host] == text)}: {text}.")
    if FAILED in run.ends():
        advice = f"Check with {site.inventory.project.command('status')}. {advice}"
    title = title_of_failure(run, ProbeAnswer(driver.engine.report).outcome)
    return Failure("\n".join([f"{title}.", *lines]), advice, 2)


def title_of_failure(run: Run, reported: Values) -> str:
    """Returns the first words of the error. ``reported`` is the outcome in the probe's report, if there is one."""
    if run.succeeded() and not reported.get("good", True):
        return str(reported["title"])
    is_named = not run.succeeded() and (run.ends() & {BACK, FAILED} or run.has_rolled_out())
    return run.verdict()["title"] if is_named else "The rollout has not succeeded"


def end(driver: Driver, advice: str, done: str) -> None:
    """``done`` is the word for a success. Raises Failure if the run has failed."""
    record = driver.site.run.record
    findings = record.findings
    run_result.note(probe=measurement(driver.engine.report))
    if refusal := record.admitted.get("refusal"):
        raise Stale(refusal)
    if findings and "plan" not in record.rollout:
        raise Failure("\n".join(findings), "", 2)
    if findings:
        raise failure(driver, findings, advice)
    say_success(driver, done)
