# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb releases."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import time
import typing as t

import click

from corrente import text
from corrente.cache import layout_of
from corrente.errors import Failure
from corrente.project import Project, pass_project
from corrente.remote import VIEW, Remote, Unreachable

SHOWN = 20


@dataclasses.dataclass
class Row:
    """``state`` is current, kept or empty. A rollback names in ``to`` the release that it has led to."""

    release: str
    name: str
    time: float
    image: str = ""
    person: str = ""
    commit: str = ""
    outcome: str = "deployed"
    to: str = ""
    state: str = ""


def runs_of(answers: t.Sequence[t.Any]) -> list[t.Any]:
    """Each run once. A lock host that was off at the end of a run takes that run for interrupted."""
    runs: dict[str, t.Any] = {}
    for answer in answers:
        for run in answer["runs"]:
            if run["run"] not in runs or run.get("outcome") != "interrupted":
                runs[run["run"]] = run
    return list(runs.values())


def rows_of(answers: t.Sequence[t.Any], names: t.Container[str]) -> list[Row]:
    """The newest first. A release from before there was a history has only its time and its image."""
    rows = {}
    for run in runs_of(answers):
        about = {key: run.get(key, "") for key in ("person", "commit", "outcome", "to")}
        for name, images in run.get("tiers", {"": []}).items():
            rows[run["run"], name] = Row(run["run"], name, run["time"], "".join(images[:1]), **about)
    for name, kept in (member for answer in answers for member in answer["members"].items()):
        current = next((each for each in kept if each["current"]), None)
        for each in kept:
            began = text.seconds_of(each["set"].partition("-")[0])
            row = rows.setdefault((each["set"], name), Row(each["set"], name, began, "".join(each["images"][:1])))
            row.state = "current" if each is current else row.state or "kept"
    return sorted((row for row in rows.values() if not row.name or row.name in names), key=lambda row: -row.time)


def ask_hosts(project: Project) -> tuple[list[t.Any], list[Failure]]:
    """The history of each host that answers, and why the others do not."""
    layout, answers, failures = layout_of(project), [], []
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        asked = [pool.submit(Remote(project, layout.hosts[host]).ask, VIEW, "history") for host in layout.used_hosts()]
    for future in asked:
        try:
            answers.append(future.result())
        except Failure as failure:
            failures.append(failure)
    return answers, failures


def cells_of(row: Row) -> list[str]:
    when = time.strftime("%Y-%m-%d %H:%M", time.gmtime(row.time))
    outcome = f"{row.outcome} to {row.to[-4:]}" if row.outcome == "rolled back" else row.outcome
    return [row.release[-4:], when, row.person, row.name, text.short_image(row.image), row.commit, outcome, row.state]


@click.command()
@click.argument("name", metavar="[APP]", required=False)
@click.option("--all", "everything", is_flag=True, help="List older releases too, and those of the other tiers.")
@click.option("--json", "as_json", is_flag=True, help="For scripts.")
@pass_project
def releases_command(project: Project, name: str | None, everything: bool, as_json: bool) -> None:
    """List what was deployed, when and by whom. `corrente rollback --to` takes any release that is kept.

    \b
      corrente releases
      corrente releases shop --all
    """
    layout, (answers, failures) = layout_of(project), ask_hosts(project)
    tiers = (
        [layout.tier(name)] if name else [tier for tier in layout.tiers.values() if everything or tier.is_application]
    )
    rows = rows_of(answers, [tier.name for tier in tiers])
    if as_json:
        click.echo(text.as_json(list(map(dataclasses.asdict, rows)), indent=2))
    else:
        shown = [row for number, row in enumerate(rows) if everything or number < SHOWN or row.state]
        heading = ["RELEASE", "TIME (UTC)", "BY", "NAME", "IMAGE", "COMMIT", "OUTCOME", "STATE"]
        click.echo(text.table([heading, *map(cells_of, shown)]))
    # Each run is in the history of at least two lock hosts.
    if len(layout.lock_hosts) > 1 and len(failures) == 1 and isinstance(failures[0], Unreachable):
        click.echo(failures[0].message, err=True)
    elif failures:
        raise Failure("The list is not complete.", "\n".join(failure.message for failure in failures))
