# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What must hold in a PostgreSQL cluster under Patroni. Pure; fetch.py makes the snapshots.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import (
    AFTER,
    BEFORE,
    FAIL,
    FINAL,
    PREFLIGHT,
    UNKNOWN,
    WAIT,
    Evaluation,
    Question,
    Reason,
    member_facts,
)

MAX_LAG = 16 * 2**20
# Patroni's states in which the server is on its way.
COMING = ("starting", "restarting", "creating replica", "initializing new cluster", "stopping")


@dataclasses.dataclass(frozen=True)
class Part:
    """One of a member's servers. With an ``error`` it did not answer, and the rest means nothing. ``refused``: its host answers and nothing listens."""

    error: str = ""
    refused: bool = False


@dataclasses.dataclass(frozen=True)
class Standby:
    """A replica as the primary lists it. ``synchronous`` says that its confirmation counts for a commit."""

    state: str = "streaming"
    synchronous: bool = True


@dataclasses.dataclass(frozen=True)
class Server(Part):
    """PostgreSQL. ``position`` is what it has written or replayed of the log, in bytes. A replica that receives nothing has no ``timeline``.

    ``waits``: commits wait for a replica.
    """

    primary: bool = False
    version: str = ""
    started: float = 0.0
    system: str = ""
    timeline: int = 0
    position: int = 0
    waits: bool = False
    standbys: t.Mapping[str, Standby] = dataclasses.field(default_factory=dict)
    lost_slots: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Patroni(Part):
    """``leader`` holds the lock in etcd, and ``listed`` are the members that have renewed their key there. Both are empty where it cannot read etcd.

    ``pending`` are parameters that need a restart. The server does not know those that Patroni has overridden to start it as a replica.
    """

    state: str = "running"
    paused: bool = False
    leader: str = ""
    listed: tuple[str, ...] = ()
    pending: tuple[str, ...] = ()
    version: str = ""


@dataclasses.dataclass(frozen=True)
class Etcd(Part):
    """``voters`` are the names of the members with a vote, as this one knows them."""

    cluster: str = ""
    has_leader: bool = True
    voters: tuple[str, ...] = ()
    alarms: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Router(Part):
    """``primary`` is where it sends connections, and ``poolers`` whether both accept them."""

    primary: str = ""
    poolers: bool = True


@dataclasses.dataclass(frozen=True)
class Member:
    name: str
    server: Server
    patroni: Patroni
    etcd: Etcd
    router: Router


Snapshot = t.Sequence[Member]


def primaries(snapshot: Snapshot) -> list[Member]:
    return [member for member in snapshot if not member.server.error and member.server.primary]


def primary_of(snapshot: Snapshot) -> Member | None:
    """The one server that takes writes, if its Patroni holds the lock."""
    found = primaries(snapshot)
    return found[0] if len(found) == 1 and found[0].patroni.leader == found[0].name else None


def is_down(member: Member, part: Part, snapshot: Snapshot) -> bool:
    """Whether a part that does not answer is known not to run: its host says so, or the member's key in etcd has expired."""
    lists = [other.patroni.listed for other in snapshot if other.patroni.listed]
    return part.refused or (bool(lists) and all(member.name not in listed for listed in lists))


def replication_trouble(member: Member, primary: Member | None, max_lag: int) -> list[tuple[str, str]]:
    """What keeps a replica that answers from replacing the primary, as codes and texts."""
    if primary is None or member.server.primary:
        return []
    standby, behind = primary.server.standbys.get(member.name), primary.server.position - member.server.position
    if standby is None or standby.state != "streaming":
        return [("PG_NOT_STREAMING", f"The primary {primary.name} has it as {standby.state if standby else 'not connected'}.")]
    found = []
    if member.server.timeline != primary.server.timeline:
        found.append(("PG_TIMELINE", f"Is on timeline {member.server.timeline}, and the primary on {primary.server.timeline}."))
    if behind > max_lag:
        found.append(("PG_LAG", f"Is {behind} bytes behind; {max_lag} are allowed."))
    if primary.server.waits and not standby.synchronous:
        found.append(("PG_NOT_SYNCHRONOUS", "Is not yet among the replicas that confirm commits."))
    return found


def candidates(snapshot: Snapshot, max_lag: int = MAX_LAG) -> list[Member]:
    """The replicas that can replace the primary, the most advanced first."""
    primary = primary_of(snapshot)
    running = [member for member in snapshot if primary and member is not primary and not (member.server.error or member.patroni.error)]
    return sorted((member for member in running if not replication_trouble(member, primary, max_lag)), key=lambda member: -member.server.position)


def votes(member: Member) -> bool:
    return not member.etcd.error and member.etcd.has_leader and member.name in member.etcd.voters


def voters_of(snapshot: Snapshot) -> set[str]:
    return {name for member in snapshot for name in member.etcd.voters} or {member.name for member in snapshot}


def margin_of(snapshot: Snapshot, max_lag: int, without: str = "") -> int:
    """How many more members can be lost with commits still acknowledged: that takes a primary, a replica, and a majority of etcd."""
    primary = primary_of(snapshot)
    servers = sum(member.name != without for member in [*candidates(snapshot, max_lag), *([primary] if primary else [])])
    voting = sum(votes(member) and member.name != without for member in snapshot)
    return min(servers - min(2, len(snapshot)), voting - (len(voters_of(snapshot)) // 2 + 1))


def evaluate(snapshot: Snapshot, question: Question, max_lag: int = MAX_LAG, hand_over: bool = False) -> Evaluation:
    """Each code is documented in the module postgresql_gate. ``hand_over`` says that the caller switches over before a primary goes."""
    if question.target and question.target not in [member.name for member in snapshot]:
        return Evaluation((Reason("PG_MEMBERS", FAIL, "Is not in the list of members.", question.target),))
    primary, leaving = primary_of(snapshot), question.target if question.phase == BEFORE else ""
    # After a change things are on their way. Before one, nobody has touched them.
    broken = WAIT if question.phase in (AFTER, FINAL) else FAIL
    found = [*of_leadership(snapshot, broken), *of_etcd(snapshot, question, broken)]
    for member in snapshot:
        reasons = list(of_member(member, snapshot, question, max_lag, broken))
        # The margin counts what is wrong with the others, and the target is stopped anyway.
        found += [reason for reason in reasons if reason.verdict == UNKNOWN] if leaving else reasons
    if leaving:
        found += of_departure(snapshot, leaving, max_lag, hand_over)
    return Evaluation(
        tuple(found),
        observed={
            "primary": primary.name if primary else "",
            "members": {member.name: facts_of(member, primary) for member in snapshot},
            "outage": "queries wait some seconds during a switchover",
            "etcd": [member.name for member in snapshot if votes(member)],
        },
        margin=margin_of(snapshot, max_lag, leaving),
        progress=progress_of(snapshot, primary, question),
    )


def facts_of(member: Member, primary: Member | None) -> dict[str, t.Any]:
    server = member.server
    if server.error:
        return member_facts(error=server.error)
    lag = primary.server.position - server.position if primary and not server.primary else None
    return member_facts(server.version, "primary" if server.primary else "replica", lag, "bytes", timeline=server.timeline or None)


def progress_of(snapshot: Snapshot, primary: Member | None, question: Question) -> float | None:
    """For the target, or for each member: Patroni answers (1), the server answers (2), and it nears the primary (up to 3)."""
    if question.phase not in (AFTER, FINAL):
        return None

    def steps(member: Member) -> float:
        if member.server.error:
            return 0.0 if member.patroni.error else 1.0
        return 2 + (1 / (1 + max(0, primary.server.position - member.server.position) / 2**20) if primary else 0)

    return sum(steps(member) for member in snapshot if question.target in ("", member.name))


def of_leadership(snapshot: Snapshot, broken: str) -> t.Iterator[Reason]:
    writers, primary = primaries(snapshot), primary_of(snapshot)
    if len({member.server.system for member in snapshot if not member.server.error}) > 1:
        yield Reason("PG_FOREIGN_DATA", FAIL, "The members have the data of different clusters: their system identifiers differ.")
    if any(member.patroni.paused for member in snapshot):
        yield Reason("PG_PAUSED", FAIL, "Patroni is paused. It would neither start a restarted server nor replace the primary.")
    if len(writers) > 1:
        yield Reason("PG_TWO_PRIMARIES", FAIL, f"Several servers are primaries: {', '.join(member.name for member in writers)}.")
    elif not writers:
        yield Reason("PG_NO_PRIMARY", WAIT, "No server that answers is a primary.")
    elif primary is None:
        yield Reason("PG_NO_LEADER", WAIT, f"Is the primary, but the leader lock is held by {writers[0].patroni.leader or 'nobody it knows'}.", writers[0].name)
    elif len(snapshot) > 1 and not primary.server.waits:
        # A cluster that grows from one member is so until it has been configured.
        yield Reason("PG_ASYNCHRONOUS", broken, "Commits wait for no replica, so a failover can lose them.", forceable=True)
    elif len(snapshot) > 1 and not any(primary.server.standbys.get(member.name, Standby(synchronous=False)).synchronous for member in snapshot):
        yield Reason("PG_NO_SYNCHRONOUS_STANDBY", WAIT, "No replica confirms commits, so writes wait.", forceable=True)


def of_etcd(snapshot: Snapshot, question: Question, broken: str) -> t.Iterator[Reason]:
    answering, voters = [member for member in snapshot if not member.etcd.error], voters_of(snapshot)
    if len({member.etcd.cluster for member in answering}) > 1:
        yield Reason("PG_ETCD_SPLIT", FAIL, "The members belong to different etcd clusters.")
    voting = sum(votes(member) for member in snapshot)
    if voting <= len(voters) // 2:
        yield Reason("PG_ETCD_QUORUM", broken, f"{voting} of {len(voters)} members of etcd vote, so no primary can be elected.")
    for alarm in sorted({alarm for member in answering for alarm in member.etcd.alarms}):
        yield Reason("PG_ETCD_ALARM", FAIL, f"etcd has an alarm, and refuses writes: {alarm}.")
    strangers = sorted(voters - {member.name for member in snapshot})
    if strangers and question.phase in (PREFLIGHT, FINAL):
        yield Reason("PG_ETCD_MEMBERS", broken, f"etcd has members that are not in the inventory: {', '.join(strangers)}.", forceable=True)


def of_member(member: Member, snapshot: Snapshot, question: Question, max_lag: int, broken: str) -> t.Iterator[Reason]:
    name, server, primary = member.name, member.server, primary_of(snapshot)
    parts: list[tuple[str, str, Part]] = [("PG", "PostgreSQL", server), ("PG_PATRONI", "Patroni", member.patroni), ("PG_ETCD", "etcd", member.etcd)]
    for code, title, part in [*parts, ("PG_ROUTER", "The router", member.router)]:
        if not part.error:
            continue
        if part is server and not member.patroni.error and member.patroni.state in COMING:
            yield Reason("PG_STARTING", WAIT, f"Patroni has the server as '{member.patroni.state}'.", name, forceable=True)
        elif is_down(member, part, snapshot):
            yield Reason(f"{code}_DOWN", broken, f"{title} does not run: {part.error}.", name, forceable=True)
        else:
            yield Reason(f"{code}_UNSEEN", UNKNOWN, f"{title} does not answer: {part.error}.", name)
    if not member.etcd.error and not votes(member):
        yield Reason("PG_ETCD_JOINING", WAIT, "Its etcd has no vote yet, or knows no leader.", name, forceable=True)
    if not member.router.error and not member.router.poolers:
        yield Reason("PG_POOLER", broken, "One of its poolers accepts no connections.", name, forceable=True)
    if not member.router.error and primary and member.router.primary != primary.name:
        yield Reason("PG_ROUTE", WAIT, f"Its router sends clients to {member.router.primary or 'no server'}, not to {primary.name}.", name, forceable=True)
    if server.error:
        return
    for code, text in replication_trouble(member, primary, max_lag):
        yield Reason(code, WAIT, text, name, forceable=True)
    if member is primary:
        # The backups replace their own slot, and have their own alerts.
        for other in (other.name for other in snapshot if slot_of(other.name) in server.lost_slots):
            yield Reason("PG_SLOT_LOST", FAIL, "The primary has removed log that it still needs, so it has to be copied again.", other, forceable=True)
    # In the middle of a rollout the others still wait for their turn, and a lower limit takes effect only after the primary's restart.
    if member.patroni.pending and question.phase in (PREFLIGHT, FINAL):
        yield Reason("PG_PENDING_RESTART", broken, f"Needs a restart for {', '.join(member.patroni.pending)}.", name, forceable=True)
    if question.phase == FINAL or (question.phase == AFTER and name == question.target):
        yield from of_return(member, question)


def slot_of(name: str) -> str:
    """The replication slot that Patroni makes for a member."""
    return name.lower().replace("-", "_").replace(".", "_")[:63]


def of_return(member: Member, question: Question) -> t.Iterator[Reason]:
    server = member.server
    if question.phase == AFTER and question.not_before is not None and server.started < question.not_before:
        yield Reason("PG_NOT_RESTARTED", WAIT, "Has not been started again.", member.name)
    elif question.expect_version and server.version != question.expect_version:
        yield Reason("PG_VERSION", FAIL, f"Runs {server.version}, not {question.expect_version}.", member.name)


def of_departure(snapshot: Snapshot, target: str, max_lag: int, hand_over: bool) -> t.Iterator[Reason]:
    """Whether the others can do without the target. A shortage waits where the members that are on their way would end it."""
    others = [member for member in snapshot if member.name != target]
    if not others:
        yield Reason("PG_LAST", FAIL, "Is the only member, so its stop is an outage.", target, forceable=True)
        return
    primary = primary_of(snapshot)
    if primary and primary.name == target and not hand_over:
        yield Reason("PG_PRIMARY", FAIL, "Is the primary. Switch over first.", target, forceable=True)
    alive = [member for member in others if not (member.patroni.error and is_down(member, member.patroni, snapshot))]
    good = [member.name for member in [*([primary] if primary else []), *candidates(snapshot, max_lag)] if member.name != target]
    if len(good) < 2:
        text = f"Without it {len(good)} servers are in sync; a commit needs a primary and a replica."
        yield Reason("PG_LAST_REPLICA", WAIT if len(alive) >= 2 else FAIL, text, target, forceable=True)
    voting, needed = sum(votes(member) for member in others), len(voters_of(snapshot)) // 2 + 1
    if voting < needed:
        hoped = sum(not (member.etcd.error and is_down(member, member.etcd, snapshot)) for member in others)
        text = f"Without it {voting} members of etcd vote; {needed} are needed."
        yield Reason("PG_ETCD_MAJORITY", WAIT if hoped >= needed else FAIL, text, target, forceable=True)
    if not any(not member.router.error and member.router.poolers for member in others):
        yield Reason("PG_LAST_ROUTER", FAIL, "No other member accepts the applications' connections.", target, forceable=True)
