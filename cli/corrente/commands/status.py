# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb status."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import datetime
import pathlib
import tempfile
import time
import typing as t

import click

from corrente import conditions, memory_hints, playbooks, text
from corrente.cache import layout_of
from corrente.errors import Failure
from corrente.layout import Layout, Tier
from corrente.pods import Pods, app_status
from corrente.project import Project, pass_project
from corrente.remote import VIEW, Remote, first_answer

HEALTHY, UNKNOWN = "healthy", "unknown"
Containers = list[dict[str, t.Any]]


@dataclasses.dataclass(frozen=True)
class Member:
    tier: str
    host: str
    state: str
    containers: int = 0
    restarts: int = 0
    started: str = ""
    images: t.Sequence[str] = ()
    problems: t.Sequence[str] = ()


def member_of(tier: Tier, host: str, everything: Containers) -> Member:
    containers = [each for each in everything if each["tier"] == tier.name]
    own = [each for each in containers if not (tier.is_application and each["service"] == "proxy")]
    if not own:
        return Member(tier.name, host, "missing")
    faults = sorted({each["state"] for each in containers} - {HEALTHY})
    restarts, started = sum(each["restarts"] for each in containers), max(each["started"] for each in own)
    images = sorted({each["image"] for each in own})
    # A host that has not been deployed since an upgrade names no problem.
    problems = sorted({each["problem"] for each in containers if each.get("problem")})
    return Member(tier.name, host, ", ".join(faults) or HEALTHY, len(own), restarts, started, images, problems)


def on_cluster(project: Project, tier: Tier) -> list[Member]:
    pods, cluster = Pods(project, tier), tier.cluster["name"]
    if tier.is_job:
        return [Member(tier.name, cluster, HEALTHY, images=[pods.release()["image"]])]
    found = []
    for pod in pods.members():
        if "deletionTimestamp" not in pod["metadata"]:
            status, images = app_status(pod), [pod["spec"]["containers"][0]["image"]]
            state = HEALTHY if status["ready"] else status["state"].get("waiting", {}).get("reason", "not ready")
            started = pod["status"].get("startTime", "")
            found.append(Member(tier.name, pod["metadata"]["name"], state, 1, status["restartCount"], started, images))
    return found or [Member(tier.name, cluster, "missing")]


def survey(project: Project, layout: Layout, tiers: list[Tier]) -> tuple[list[Member], list[str]]:
    """The members, and why some could not be asked."""
    hosts = [host for host in layout.hosts.values() if any(host.name in tier.hosts for tier in tiers)]
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        asked = {host.name: pool.submit(Remote(project, host).ask, VIEW, "members") for host in hosts}
        pods = {tier.name: pool.submit(on_cluster, project, tier) for tier in tiers if tier.cluster}
    members, problems = [], []
    for tier in tiers:
        for place in tier.hosts or [tier.cluster["name"]]:
            try:
                members += pods[tier.name].result() if tier.cluster else [member_of(tier, place, asked[place].result())]
            except Failure as failure:
                members.append(Member(tier.name, place, UNKNOWN))
                problems.append(failure.message)
    return members, list(dict.fromkeys(problems))


def unowned(project: Project, layout: Layout) -> list[str]:
    """Every host has the same list. One that does not answer is reported with its members."""
    try:
        hosts = list(layout.hosts.values())[:2]
        _remote, former = first_answer(project, hosts, lambda one: one.ask(VIEW, "former"), quiet=True)
    except Failure:
        return []
    return list(dict.fromkeys(item["what"] for record in former.values() for item in record["data"]))


def row_of(member: Member) -> list[object]:
    up = ""
    if member.state == HEALTHY and member.started:
        up = text.age(time.time() - datetime.datetime.fromisoformat(member.started).timestamp())
    images = ", ".join(map(text.short_image, member.images))
    return [member.tier, member.host, member.state, member.containers, up, member.restarts, images]


def show_full(project: Project, as_json: bool) -> None:
    with tempfile.TemporaryDirectory() as folder:
        report = pathlib.Path(folder, "status.json")
        try:
            playbooks.play(project, "status", quiet=as_json, status_file=str(report))
        finally:
            if as_json and report.exists():
                click.echo(report.read_text(encoding="utf-8"), nl=False)


@click.command()
@click.argument("name", metavar="[APP]", required=False)
@click.option("--json", "as_json", is_flag=True, help="For scripts.")
@click.option("--full", is_flag=True, help="Run status.yml, which also checks clusters, certificates and backups.")
@pass_project
def status_command(project: Project, name: str | None, as_json: bool, full: bool) -> None:
    """Show the containers of each member, full disks, failing backups, and what differs from what should run.

    An application on hosts is healthy only if its routes answer without a server error. The exit status is 0 only if
    all members are healthy and there is no such problem.

    \b
      corrente status
      corrente status --full --json
    """
    if full and name:
        raise Failure("--full is about the whole platform.", f"Leave out {name}.")
    if full:
        return show_full(project, as_json)
    layout = layout_of(project)
    tiers = [layout.tier(name)] if name else sorted(layout.tiers.values(), key=lambda tier: not tier.is_application)
    tiers = [tier for tier in tiers if tier.is_application or not tier.units]
    if not tiers:
        raise Failure(f"{name or 'The platform'} has no containers.", f"Run {project.command('status --full')}.")
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        asked = pool.submit(conditions.ask, project, layout)
        listed = pool.submit(unowned, project, layout)
        hints = pool.submit(memory_hints.hints, project, layout, tiers)
        members, problems = survey(project, layout, tiers)
    faulty = list(dict.fromkeys(member.tier for member in members if member.state != HEALTHY))
    faults, notes = conditions.evaluate(project, asked.result(), tiers if name else None, layout.lock_hosts)
    if as_json:
        report = {"ok": not faulty and not faults, "members": list(map(dataclasses.asdict, members))}
        report["problems"] = [*problems, *faults]
        click.echo(text.as_json({**report, "unowned": listed.result()}, indent=2))
    else:
        heading = ["NAME", "HOST", "STATE", "CONTAINERS", "UP", "RESTARTS", "IMAGE"]
        click.echo(text.table([heading, *map(row_of, members)]))
        for line in notes:
            click.echo(line)
        for line in hints.result():
            click.echo(text.printable(line))
        for line in listed.result():
            click.echo(f"No application has {line} any more. {project.command('status --full')} says what to do.")
    if faulty:
        advice = f"Read {project.command(f'logs {faulty[0]}')}. {project.command('deploy')} starts what is missing."
        # The comparison with the record knows why a member is behind, and which command helps.
        explained = [member for member in members if not (faults and "behind" in member.state)]
        causes = [f"{member.host}: {problem}" for member in explained for problem in member.problems]
        raise Failure(f"Not healthy: {', '.join(faulty)}.", "\n".join([*causes, *([*problems, *faults] or [advice])]))
    if faults:
        raise Failure("\n".join(faults))
    return None
