# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the hosts and clusters for what the verdict on the platform needs, for `status` and `doctor`."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import itertools
import typing as t

from corrente import installation
from corrente.errors import Failure
from corrente.layout import Layout, Tier
from corrente.pods import Pods, app_status
from corrente.project import Project
from corrente.remote import VIEW, NotSetUp, Remote

if t.TYPE_CHECKING:
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._health.verdict import Verdict

HEALTHY, MISSING, UNKNOWN = "healthy", "missing", "unknown"
Containers = list[dict[str, t.Any]]
# By host, its report or its Failure.
Answers = dict[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Member:
    """A row of `corrente status`."""

    tier: str
    host: str
    state: str
    containers: int = 0
    restarts: int = 0
    started: str = ""
    images: t.Sequence[str] = ()
    problems: t.Sequence[str] = ()

    def faults(self) -> list[str]:
        """Returns a sentence for each fault. Those of an unknown member already name its host."""
        if self.state in (HEALTHY, UNKNOWN):
            return list(self.problems) if self.state == UNKNOWN else []
        return [f"{self.host}: {each}" for each in self.problems] or [f"{self.tier} on {self.host}: {self.state}."]


def member_of(tier: Tier, host: str, everything: Containers) -> Member:
    containers = [each for each in everything if each["tier"] == tier.name]
    own = [each for each in containers if not (tier.is_application and each["service"] == "proxy")]
    if not own:
        return Member(tier.name, host, MISSING)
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
    return found or [Member(tier.name, cluster, MISSING)]


def on_one_line(failure: Failure) -> str:
    return " ".join(failure.message.splitlines())


def with_containers(tiers: t.Iterable[Tier]) -> list[Tier]:
    """Returns the tiers that have members to show, the applications first."""
    found = [tier for tier in tiers if tier.is_application or not tier.units]
    return sorted(found, key=lambda tier: not tier.is_application)


def survey(project: Project, layout: Layout, tiers: list[Tier]) -> list[Member]:
    """Returns the members of these tiers. One that cannot be asked is unknown, with the cause as its problem."""
    hosts = [host for host in layout.hosts.values() if any(host.name in tier.hosts for tier in tiers)]
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        asked = {host.name: pool.submit(Remote(project, host).ask, VIEW, "members") for host in hosts}
        pods = {tier.name: pool.submit(on_cluster, project, tier) for tier in tiers if tier.cluster}
    members = []
    for tier in tiers:
        for place in tier.hosts or [tier.cluster["name"]]:
            try:
                members += pods[tier.name].result() if tier.cluster else [member_of(tier, place, asked[place].result())]
            except NotSetUp as failure:
                state = MISSING if tier.cluster else UNKNOWN
                members.append(Member(tier.name, place, state, problems=[on_one_line(failure)]))
            except Failure as failure:
                members.append(Member(tier.name, place, UNKNOWN, problems=[on_one_line(failure)]))
    return members


def ask(project: Project, layout: Layout) -> Answers:
    """Asks each host for its report."""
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


def people_of(project: Project, reports: Answers) -> dict[str, t.Any]:
    """Returns each host's platform_people. The inventory is read only if the hosts grant different access."""
    access = {host: report["people"] for host, report in reports.items() if "people" in report}
    if all(granted == other for granted, other in itertools.pairwise(access.values())):
        return {}
    from corrente.inventory import Inventory

    inventory = Inventory(project, secrets=False)
    return {host: inventory.value("platform_people", [], host=host) for host in access}


def evaluate(project: Project, layout: Layout, members: t.Sequence[Member], answers: Answers, only: str) -> Verdict:
    """Hands the answers to the collection's verdict. Ansible must be loaded."""
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._health import verdict
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.holder import is_gone

    failures = {host: answer for host, answer in answers.items() if isinstance(answer, Failure)}
    reports = {host: answer for host, answer in answers.items() if host not in failures}
    bare = [host for host, failure in failures.items() if isinstance(failure, NotSetUp)]
    # On Kubernetes, a member that is missing has its cluster in place of a host.
    bare += [member.host for member in members if member.state == MISSING and member.host not in layout.hosts]
    seen = verdict.Observed(
        members=[verdict.Member(each.tier, each.host, each.faults(), "behind" in each.state) for each in members],
        reports=reports,
        silent={host: on_one_line(failure) for host, failure in failures.items()},
        bare=bare,
        placed={name: tier.hosts for name, tier in layout.tiers.items()},
        people=people_of(project, reports),
        runs=[run for run in verdict.holders_of(reports, layout.lock_hosts) if not is_gone(run)],
    )
    return verdict.evaluate(seen, project.command, only)


def check(project: Project, layout: Layout, tiers: list[Tier], only: str = "") -> tuple[list[Member], Verdict]:
    """Returns the members of these tiers, and the verdict on the platform, or on ``only`` one tier."""
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        answers, members = pool.submit(ask, project, layout), pool.submit(survey, project, layout, tiers)
        # While the hosts work.
        installation.load_ansible()
    return members.result(), evaluate(project, layout, members.result(), answers.result(), only)
