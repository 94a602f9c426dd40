# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente status` reports beside the containers."""

from __future__ import annotations

import concurrent.futures
import itertools
import shlex
import typing as t

from corrente import installation
from corrente.cache import layout_of
from corrente.errors import Failure
from corrente.layout import Layout, Tier
from corrente.project import Project
from corrente.remote import VIEW, Remote
from corrente.text import printable

Answers = dict[str, t.Any]


def ask(project: Project, layout: Layout) -> Answers:
    """By host, its answer or its Failure."""
    backups = layout.tiers["backup"].hosts if "backup" in layout.tiers else []

    def of_host(name: str) -> t.Any:
        place = backups.index(name) + 1 if name in backups else 0
        try:
            return Remote(project, layout.hosts[name]).ask(VIEW, "problems", backup_place=place)
        except Failure as failure:
            return failure

    names = list(dict.fromkeys([*layout.used_hosts(), *(name for name in layout.lock_hosts if name in layout.hosts)]))
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        return dict(zip(names, pool.map(of_host, names), strict=True))


def is_alive(holder: dict[str, t.Any]) -> bool:
    installation.load_ansible()
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.holder import is_gone

    return not is_gone(holder)


def holders_of(known: Answers, lock_hosts: t.Sequence[str]) -> list[dict[str, t.Any]]:
    """The runs that may have a majority of the lock hosts. A host that was off can have the lock of an ended run."""
    holders = {answer["holder"]["run"]: answer["holder"] for answer in known.values() if answer["holder"]}
    found = []
    for run, holder in holders.items():
        against = [host for host in lock_hosts if host in known and (known[host]["holder"] or {}).get("run") != run]
        # A run can name another single lock host by `-e rollout_keeper`.
        if len(lock_hosts) <= 1 or 2 * len(against) < len(lock_hosts):
            found.append(holder)
    return found


def kept_access(project: Project, known: Answers) -> list[str]:
    """Who still has access on a host that was off. The inventory is read only if the hosts differ."""
    access = {host: answer["people"] for host, answer in known.items() if "people" in answer}
    if all(granted == other for granted, other in itertools.pairwise(access.values())):
        return []
    installation.load_ansible()
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import people
    from corrente.inventory import Inventory

    inventory = Inventory(project, secrets=False)
    wanted = {host: inventory.value("platform_people", [], host=host) for host in access}
    return people.kept_access(access, wanted, project.command("deploy"))


def out_of_line(project: Project, known: Answers, only: list[Tier] | None) -> list[str]:
    """Returns how the hosts differ from the record of what should run, and the command that helps."""
    reports = {host: answer["compared"] for host, answer in known.items() if answer.get("compared")}
    generations = {report["desired"].get("generation") for report in reports.values()}
    if len(generations) <= 1 and all(report["in_line"] for report in reports.values()):
        return []
    installation.load_ansible()
    from ansible_collections.novacorrente.platform.plugins.module_utils._desired import reconcile

    actions = reconcile.from_reports(reports, {name: tier.hosts for name, tier in layout_of(project).tiers.items()})
    if only is not None:
        names = {tier.name for tier in only}
        actions = [each for each in actions if each.name in names or each.kind == reconcile.FINISH]
    return reconcile.in_words(actions, lambda words: project.command(shlex.join(words)).strip("`"))


def worse_releases(project: Project, known: Answers, only: list[Tier] | None) -> list[str]:
    """Returns the new releases that are worse than the one before, each with the command that rolls it back."""
    hosts: dict[tuple[str, str], list[str]] = {}
    for host, answer in known.items():
        # A host that has not been deployed since an upgrade has no such key.
        for app, sentence in answer.get("worse", {}).items():
            if only is None or app in (tier.name for tier in only):
                hosts.setdefault((app, sentence), []).append(host)
    found = []
    for (app, sentence), names in hosts.items():
        found.append(f"{', '.join(names)}: {sentence} {project.command(f'rollback {app}')} rolls it back.")
    return found


def evaluate(
    project: Project, answers: Answers, only: list[Tier] | None, lock_hosts: t.Sequence[str] = ()
) -> tuple[list[str], list[str]]:
    """Returns the faults, and notes. With ``only`` some tiers, backups and other members are left out."""
    known = {host: answer for host, answer in answers.items() if not isinstance(answer, Failure)}
    holders = [holder for holder in holders_of(known, lock_hosts) if is_alive(holder)]
    notes = [f"A rollout by {each.get('person') or each['user']} is under way." for each in holders]
    for host in sorted(answers.keys() - known.keys()):
        notes.append(f"The disks and backups of {host} were not checked. {answers[host].message.splitlines()[0]}")
    advice = {"disk": f" {project.command('playbook clean')} removes unused images."}
    faults = [] if holders or only else kept_access(project, known)
    faults += worse_releases(project, known, only)
    differences = [] if holders else out_of_line(project, known, only)
    for host, answer in known.items():
        for each in answer["conditions"]:
            if only is None or each["kind"] != "backup":
                faults.append(f"{host}: {each['text']}{advice.get(each['kind'], '')}")
        # The record has the applications, and knows which command finishes their switch.
        recorded = answer.get("compared", {}).get("desired", {}).get("apps", {})
        for tier in () if holders else [tier for tier in answer["switching"] if tier not in recorded]:
            if only is None or tier in (each.name for each in only):
                ways = f"{project.command('deploy')} finishes it, and {project.command(f'rollback {tier}')} undoes it."
                faults.append(
                    f"{host}: A rollout has ended during the switch of {tier}, so two releases may run. {ways}"
                )
    return list(map(printable, faults + differences)), list(map(printable, notes))
