# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb status."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import datetime
import pathlib
import tempfile
import time

import click

from corrente import health, memory_hints, playbooks, text
from corrente.cache import layout_of
from corrente.errors import Failure
from corrente.health import HEALTHY, Member
from corrente.layout import Layout
from corrente.project import Project, pass_project
from corrente.remote import VIEW, first_answer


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
        except Failure:
            if report.exists():
                raise Failure("Not everything is healthy.", "The problems are listed above.") from None
            raise
        finally:
            if as_json and report.exists():
                click.echo(report.read_text(encoding="utf-8"), nl=False)


@click.command()
@click.argument("name", metavar="[APP]", required=False)
@click.option("--json", "as_json", is_flag=True, help="For scripts.")
@click.option("--full", is_flag=True, help="Run status.yml, which also asks each cluster about its members.")
@pass_project
def status_command(project: Project, name: str | None, as_json: bool, full: bool) -> None:
    """Show each member, and what is wrong with it, the disks, certificates, backups and the last drill.

    An application on hosts is healthy only if its routes answer without a server error. The exit status is 0 only if
    there is no problem. With APP, the certificates, backups and drills are left out.

    \b
      corrente status
      corrente status --full --json
    """
    if full and name:
        raise Failure("--full is about the whole platform.", f"Leave out {name}.")
    if full:
        return show_full(project, as_json)
    layout = layout_of(project)
    tiers = health.with_containers([layout.tier(name)] if name else layout.tiers.values())
    if not tiers:
        raise Failure(f"{name or 'The platform'} has no containers.", f"Run {project.command('status --full')}.")
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        listed = pool.submit(unowned, project, layout)
        hints = pool.submit(memory_hints.hints, project, layout, tiers)
        members, verdict = health.check(project, layout, tiers, name or "")
    problems = list(map(text.printable, verdict.problems))
    if as_json:
        report = {"ok": verdict.ok, "members": list(map(dataclasses.asdict, members)), "problems": problems}
        click.echo(text.as_json({**report, "unowned": listed.result()}, indent=2))
    else:
        heading = ["NAME", "HOST", "STATE", "CONTAINERS", "UP", "RESTARTS", "IMAGE"]
        click.echo(text.table([heading, *map(row_of, members)]))
        for line in [*verdict.notes, *hints.result()]:
            click.echo(text.printable(line))
        for line in listed.result():
            click.echo(f"No application has {line} any more. {project.command('status --full')} says what to do.")
    if not verdict.ok:
        raise Failure(verdict.summary, "\n".join(problems))
    return None
