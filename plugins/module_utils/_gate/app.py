# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gate of an application's member: its containers stay up, and its proxy finds it ready. evaluate() is pure.

All that is known of the application comes from the proxy beside it (roles/app/templates/release/config/proxy/proxy.lua), so the image does not take part.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import functools
import json
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base import https
from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._base.redaction import advice
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import container, evidence
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.answers import mismatches
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import (
    AFTER,
    BEFORE,
    FAIL,
    FINAL,
    PREFLIGHT,
    WAIT,
    Earlier,
    Evaluation,
    Question,
    Reason,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.http import PASSING_STATUS
from ansible_collections.novacorrente.platform.plugins.module_utils._pages import counts, live, tables
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.intent import Intent
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Place
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

READY = "/.platform/ready"
TIMEOUT = 3.0
# HAProxy's words for the result of a check: https://docs.haproxy.org/3.0/management.html#9.1
STATUS, NOT_HTTP = "L7STS", "L7RSP"
# Seconds for which a healthy application may still answer its pages with errors.
WARM_UP = 10
# A canary is worse where it has at least FEWEST_ERRORS, and its share of them is above FACTOR times that of the others plus OFFSET.
FEWEST_ERRORS, ERROR_FACTOR, ERROR_OFFSET = 5, 1.5, 0.02
# The same for its mean response time, in milliseconds, once both sides have FEWEST_REQUESTS.
FEWEST_REQUESTS, TIME_FACTOR, TIME_OFFSET = 20, 3, 100


@dataclasses.dataclass(frozen=True)
class Check:
    """The last result of a check of HAProxy, and the seconds for which its server has been up or down."""

    passed: bool = False
    result: str = ""
    status: int = 0
    step: str = ""
    seconds: int = 0


@dataclasses.dataclass(frozen=True)
class Replica:
    """A container. It is ``ready`` while it is healthy, once it has passed the smoke test."""

    ready: bool
    health: Check
    smoke: Check


@dataclasses.dataclass(frozen=True)
class Proxy:
    """What a proxy says. ``error`` is why it said nothing. The counters are since its start. ``by_page`` is None where it is not known."""

    error: str = ""
    replicas: t.Mapping[str, Replica] = dataclasses.field(default_factory=dict)
    requests: int = 0
    errors: int = 0
    milliseconds: int = 0
    by_page: counts.Pages | None = None

    @property
    def serves(self) -> bool:
        return any(replica.ready for replica in self.replicas.values())


@dataclasses.dataclass(frozen=True)
class Snapshot:
    """``own`` is None for a member without a port. ``peers`` has both slots of the other hosts, each as <host>-<slot>.

    ``beside`` is the old release on this host, while the member is compared with it.
    ``intent`` has the pages that the new release is meant to change.
    """

    containers: container.Snapshot
    own: Proxy | None = None
    peers: t.Mapping[str, Proxy] = dataclasses.field(default_factory=dict)
    beside: Proxy | None = None
    wrong_content: tuple[str, ...] = ()
    intent: Intent = dataclasses.field(default_factory=Intent)


def evaluate(snapshot: Snapshot, question: Question, earlier: Earlier[Snapshot], canary: bool, hints: t.Mapping[str, str]) -> Evaluation:
    # A new member has no gate after its start, and its crashes must count.
    asked = dataclasses.replace(question, phase=AFTER) if question.phase == FINAL else question
    before = Earlier(*(each.containers if each else None for each in (earlier.first, earlier.last)))
    seen = container.evaluate(snapshot.containers, asked, before, container.Limits(healthcheck=False))
    reasons = [explained(reason, hints) for reason in seen.reasons]
    if question.phase == BEFORE:
        if snapshot.peers and not any(peer.serves for peer in snapshot.peers.values()) and snapshot.own and snapshot.own.serves:
            reasons.append(Reason("APP_LAST_MEMBER", WAIT, "is the only member that takes requests.", question.target, forceable=True))
    elif snapshot.own and snapshot.containers.containers:
        # Before a rollout nothing is waited for: the rollout may be what fixes it.
        reasons += [dataclasses.replace(each, verdict=FAIL) if question.phase == PREFLIGHT else each for each in unready(snapshot.own)]
        warm = all(replica.health.seconds >= WARM_UP for replica in snapshot.own.replicas.values())
        for text in snapshot.wrong_content:
            reasons.append(Reason("CONTAINER_SMOKE_TEST", FAIL if warm else WAIT, text, question.target))
        if question.phase == FINAL:
            reasons += absent(snapshot.peers)
        if canary and earlier.first:
            reasons += worse(snapshot, earlier.first, question.target)
    proxy = {"proxy": {name: value for name, value in dataclasses.asdict(snapshot.own).items() if name != "by_page"}} if snapshot.own else {}
    return Evaluation(tuple(reasons), {**seen.observed, **proxy})


def beside_old(seen: Evaluation, snapshot: Snapshot, first: Snapshot | None, target: str, seconds: float) -> Evaluation:
    """Adds the comparison with the old release on the same host. It lasts ``seconds`` if there are visitors, and twice as long after a suspicious error."""
    new, old = snapshot.own or Proxy(), snapshot.beside or Proxy()
    if not old.serves:
        return dataclasses.replace(seen, observed={**seen.observed, "evidence": "The old release takes no requests, so nothing was compared."})
    first = first or snapshot
    new_first, old_first = first.own or Proxy(), first.beside or Proxy()
    # A release of an earlier version of this collection has only totals. A proxy that was not running yet had no pages.
    by_page = all(each.by_page is not None for each in (new, old, old_first)) and (new_first.by_page is not None or not new_first.requests)
    new_then, new_now, old_then, old_now = (counts_of(each, by_page) for each in (new_first, new, old_first, old))
    found = live.compare(new_then, new_now, old_then, old_now, snapshot.intent)
    failure = found.failure
    reasons = (Reason("APP_CANARY_ERRORS", FAIL, failure, target),) if failure else ()
    observed, watch = {**seen.observed, "evidence": found.evidence}, found.seconds_to_watch(seconds)
    return dataclasses.replace(seen, reasons=seen.reasons + reasons, observed=observed, watch=watch)


def has_evidence(snapshot: Snapshot, first: Snapshot | None, wanted_visits: int) -> bool:
    """Whether the gate may end before its time. A canary has the old release ``beside`` it, and needs the pages of both."""
    if not (wanted_visits and first):
        return False
    # A member without a port shows nothing but that it stays up.
    if snapshot.own is None:
        return True
    if snapshot.beside is None:
        # Since the proxy's start, which may have been before it could first be asked.
        return snapshot.own.requests >= evidence.FEWEST_ANSWERS and not snapshot.own.errors
    peers = [since(peer, first.peers.get(name))[0] for name, peer in snapshot.peers.items() if not peer.error]
    new, old = snapshot.own.by_page, snapshot.beside.by_page
    if new is None or old is None or (snapshot.peers and sum(peers) < FEWEST_REQUESTS):
        return False
    new_first, old_first = ((each.by_page or {}) if each else {} for each in (first.own, first.beside))
    # The good answers from before this gate count too. Errors from then are those of its start.
    errors = {name: counts.Count(count.errors, count.errors) for name, count in new_first.items()}
    return evidence.is_enough(live.compare(errors, new, old_first, old, snapshot.intent), old_first, old, wanted_visits)


def counts_of(proxy: Proxy, by_page: bool) -> counts.Pages:
    return (proxy.by_page or {}) if by_page else {counts.ALL: counts.Count(proxy.requests, proxy.errors)}


def explained(reason: Reason, hints: t.Mapping[str, str]) -> Reason:
    """A finding with the key that would help in its first line."""
    first, newline, log = reason.text.partition(" Last lines of its log:\n")
    memory = " The key is memory_mib." if reason.code == "CONTAINER_OOM" else ""
    return dataclasses.replace(reason, text=first + memory + advice(log, hints) + newline + log)


def unready(proxy: Proxy) -> t.Iterator[Reason]:
    """Why containers take no requests. An answer that will not change by waiting fails at once."""
    if proxy.error:
        yield Reason("CONTAINER_NOT_READY", WAIT, f"does not answer: {proxy.error}.", "proxy")
    for name, replica in sorted(proxy.replicas.items()):
        health, smoke = replica.health, replica.smoke
        if replica.ready:
            continue
        if NOT_HTTP in (health.result, smoke.result if health.passed and health.seconds >= WARM_UP else ""):
            yield Reason("CONTAINER_NOT_READY", FAIL, "does not answer in plain HTTP. Check the key port.", name)
        elif (health.result == STATUS and not health.status) or (health.passed and smoke.result == STATUS and not smoke.status):
            # HAProxy clears the status while its next check runs.
            yield Reason("CONTAINER_NOT_READY", WAIT, "is being checked again.", name)
        elif health.result == STATUS:
            passing = health.status >= 500 or health.status in PASSING_STATUS
            yield Reason("CONTAINER_NOT_READY", WAIT if passing else FAIL, f"answers {health.status} on the path of the key health; accepted is 2xx.", name)
        elif not health.passed:
            text = f"is not healthy yet ({health.result or 'not checked'}). "
            text += "It must listen on the key port (or health_port, or ports), on all addresses (0.0.0.0)."
            yield Reason("CONTAINER_NOT_READY", WAIT, text, name)
        elif smoke.result == STATUS:
            text = f"is healthy, but answers {smoke.status} to {smoke.step or 'the smoke test'}. The key probe has the paths that must work."
            yield Reason("CONTAINER_SMOKE_TEST", FAIL if health.seconds >= WARM_UP else WAIT, text, name)
        else:
            yield Reason("CONTAINER_SMOKE_TEST", WAIT, f"is healthy, and has not answered the smoke test yet ({smoke.result or 'not asked'}).", name)


def absent(peers: t.Mapping[str, Proxy]) -> t.Iterator[Reason]:
    """The other hosts on which neither slot takes requests. Members that are new have had no gate of their own."""
    for host in sorted({name.rpartition("-")[0] for name in peers} - {name.rpartition("-")[0] for name, peer in peers.items() if peer.serves}):
        yield Reason("APP_MEMBER_NOT_READY", WAIT, "takes no requests.", host, forceable=True)


def since(now: Proxy, then: Proxy | None) -> tuple[int, int]:
    """Requests and errors between two answers. A proxy that restarted counts from its start."""
    if then is None or then.error:
        return 0, 0
    return (now.requests - then.requests, now.errors - then.errors) if now.requests >= then.requests else (now.requests, now.errors)


def worse(snapshot: Snapshot, first: Snapshot, target: str) -> t.Iterator[Reason]:
    """Compares the canary with the others since the gate began. Cold caches make it slow at first, so slowness is waited out."""
    own = snapshot.own or Proxy()
    requests, errors = since(own, first.own)
    others = [(peer, *since(peer, first.peers.get(name))) for name, peer in snapshot.peers.items() if not peer.error]
    their_requests = sum(count for _peer, count, _errors in others)
    their_share = sum(failed for _peer, _count, failed in others) / max(1, their_requests)
    if errors >= FEWEST_ERRORS and errors / requests > ERROR_FACTOR * their_share + ERROR_OFFSET:
        yield Reason("APP_CANARY_ERRORS", FAIL, f"answered {errors} of {requests} requests with a server error; the others {their_share:.1%}.", target)
    if min(requests, their_requests) >= FEWEST_REQUESTS:
        theirs = sum(peer.milliseconds * count for peer, count, _errors in others) / their_requests
        if own.milliseconds > TIME_FACTOR * theirs + TIME_OFFSET:
            yield Reason("APP_CANARY_SLOW", WAIT, f"takes {own.milliseconds} ms for an answer; the others {theirs:.0f} ms.", target)


def proxy_of(answer: https.Answer) -> Proxy:
    if answer.problem:
        return Proxy(answer.error)
    try:
        said = json.loads(answer.body)
        replicas = {name: Replica(each["ready"], Check(**each["health"]), Check(**each["smoke"])) for name, each in said["replicas"].items()}
        return Proxy("", replicas, said["requests"], said["errors"], said["milliseconds"])
    except (ValueError, KeyError, TypeError):
        return Proxy(f"something else answers on its port, with {answer.status}")


def client_of(
    releases: Releases,
    place: Place,
    member: t.Mapping[str, str],
    slots: t.Mapping[str, int],
) -> https.Client:
    """Returns a client for the proxy of a release on this host. ``slots`` are the ports if the release has none."""
    context = https.tls_context(os.path.join(releases.path(releases.here().release), "config", "ca.crt"))
    port = int((releases.slots(place.release) or slots)[place.slot])
    return https.Client(https.Place(member["address"], port, member["name"], member["name"]), context, TIMEOUT)


class Fetcher:
    """``clean`` takes secrets out of a log."""

    def __init__(self, engine: container.Fetcher, own: https.Client | None, peers: t.Mapping[str, https.Client], clean: t.Callable[[str], str]) -> None:
        self.engine, self.own, self.peers, self.clean = engine, own, peers, functools.lru_cache(maxsize=None)(clean)
        self.expected: list[dict[str, t.Any]] = []

    def fetch(self) -> Snapshot:
        seen = self.engine.poll()
        if seen.containers:
            seen = dataclasses.replace(seen, containers=tuple(dataclasses.replace(each, log=self.clean(each.log)) for each in seen.containers))
        answers = together({name: functools.partial(client.get, READY) for name, client in self.peers.items()})
        own = proxy_of(self.own.get(READY)) if self.own else None
        wrong = tuple(mismatches(self.own, self.expected)) if self.own and own and own.serves else ()
        return Snapshot(seen, own, {name: proxy_of(answer) for name, answer in answers.items()}, wrong_content=wrong)


class BesideFetcher:
    """Adds the old release, and the pages of both. ``projects`` are the Compose projects of the new release and of the old one."""

    def __init__(self, member: Fetcher, old: https.Client, projects: tuple[str, str], intent: Intent) -> None:
        self.member, self.old, self.intent = member, old, intent
        self.proxies = [tables.Proxy(project) for project in projects]

    def fetch(self) -> Snapshot:
        seen = self.member.fetch()
        # The new one first: a request that failed there is repeated on the old one.
        own = with_pages(seen.own or Proxy(), self.proxies[0])
        beside = with_pages(proxy_of(self.old.get(READY)), self.proxies[1])
        return dataclasses.replace(seen, own=own, beside=beside, intent=self.intent)


def with_pages(proxy: Proxy, counting: tables.Proxy) -> Proxy:
    return proxy if proxy.error else dataclasses.replace(proxy, by_page=tables.pages_in(counting.ask(tables.PAGES)))
