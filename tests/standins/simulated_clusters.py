# SPDX-License-Identifier: GPL-3.0-or-later
"""Small models of the databases and the edge: a majority, a leader, and members that lag.

They follow the documentation of the modules whose calls they answer. Time passes only while a gate waits, while a
member starts, and between two runs. So a member that has started lags until a gate has waited for it.
"""

import dataclasses

from simulated_hosts import CRASHES, UNREADY, Member, World, promise

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import availability, contract
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import (
    AFTER,
    BEFORE,
    FAIL,
    PASS,
    PREFLIGHT,
    WAIT,
    Reason,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.module import findings_of
from ansible_collections.novacorrente.platform.plugins.module_utils._release import model

# It starts well, and crashes within the time for which a member has to stay healthy.
DIES = "dies"
# The edge only reloads for these two. With the second, its own page answers and no application does.
REROUTED, MISROUTED = "old-rerouted", "old-misrouted"
BAD = (CRASHES, UNREADY, DIES, MISROUTED)
OWN_PAGE = "/.platform/edge"
DRAIN_FIRST = "A member was stopped while it had clients."


@dataclasses.dataclass
class Node(Member):
    """A member of a cluster. It has one slot, so it stops before its new release starts."""

    is_stopped: bool = False
    has_died: bool = False
    is_behind: bool = False
    # It never catches up, whichever release it runs.
    is_stuck: bool = False
    must_restart: bool = False

    @property
    def release(self):
        return self.slots["a"]

    @property
    def answers(self):
        return not self.is_stopped and not self.has_died and self.release not in (CRASHES, UNREADY)

    @property
    def is_in_sync(self):
        return self.answers and not self.is_behind and not self.is_stuck

    def seen(self):
        seen = super().seen()
        return dataclasses.replace(seen, containers=[]) if self.is_stopped or self.has_died else seen

    def answer(self, release, **more):
        found = super().answer(release, **more)
        if self.must_restart and found["state"] == model.CURRENT:
            found.update(state=model.CHANGED, reasons=["a restart was asked for"])
        return found

    def start(self, place):
        keeps_containers = model.same_containers(self.release, place.release) and not self.must_restart
        if not (keeps_containers and self.answers):
            cluster = self.world.cluster
            cluster.check_stop(self, place.release)
            cluster.let_time_pass()
            self.is_stopped = self.has_died = self.must_restart = False
            self.is_behind = cluster.replicates
        self.slots["a"] = place.release

    def on_reverted(self, release, **arguments):
        """What has not been switched keeps running."""
        self.must_restart = False
        return super().on_reverted(release, **arguments)

    def on_proven(self, **arguments):
        promise(self.release not in BAD, "A bad release became the last known good.")
        return super().on_proven(**arguments)


class Cluster:
    """It can spare one member. The first one leads, so the order of the inventory would be the wrong one."""

    # The role of its leader in the gate's answer. Empty if all members are alike.
    leading = ""
    replicates = True
    # The verdict on a member that does not answer before anything was changed.
    when_down = FAIL

    def __init__(self, nodes):
        self.nodes = nodes
        self.leader = next(iter(nodes)) if self.leading else ""
        # The members that get no clients, until a call gives them back.
        self.drained = set()

    def others(self, host):
        return [node for node in self.nodes.values() if node.host != host]

    def successor(self):
        return next((node.host for node in self.others(self.leader) if node.is_in_sync), "")

    def let_time_pass(self):
        for node in self.nodes.values():
            node.has_died |= node.release == DIES
        if self.leader and not self.nodes[self.leader].answers:
            self.leader = self.successor() or self.leader

    def rest(self):
        """Between two runs."""
        self.let_time_pass()
        for node in self.nodes.values():
            node.is_behind = False

    # Promises

    def check(self):
        away = [host for host, node in self.nodes.items() if not node.is_in_sync or host in self.drained]
        promise(len(away) <= 1, "More members are away than the cluster can spare.")

    def check_stop(self, node, _release):
        promise(node.host != self.leader or not node.answers, "A leader was stopped before it had handed over.")

    # Gates

    def faults_of(self, node, phase):
        if not node.answers:
            return [Reason("DOWN", self.when_down if phase in (PREFLIGHT, BEFORE) else WAIT, "is down", node.host)]
        return [] if node.is_in_sync else [Reason("LAG", WAIT, "is behind", node.host)]

    def facts_of(self, node):
        if not node.answers:
            return contract.member_facts(error="connection refused")
        return contract.member_facts(role=self.leading if node.host == self.leader else "")

    def departure(self, target, faults, _options):
        counted = [node.host for node in self.others(target)]
        return availability.too_few("TOO_FEW", counted, faults, len(self.nodes) - 1)

    def arrival(self, target, faults, _options):
        return faults[target]

    def gate(self, phase, target="", wait=True, required=True, min_healthy_time=None, **options):
        """What still waits at the gate's deadline has failed."""
        if min_healthy_time or (phase == AFTER and min_healthy_time is None):
            self.let_time_pass()
        awaited = [self.nodes[target]] if phase == AFTER else self.others(target)
        for node in awaited if wait else ():
            node.is_behind = False

        faults = {host: self.faults_of(node, phase) for host, node in self.nodes.items()}
        if phase == BEFORE:
            reasons = self.departure(target, faults, options)
        elif phase == AFTER:
            reasons = self.arrival(target, faults, options)
        else:
            reasons = [reason for own in faults.values() for reason in own]
        observed = {"members": {host: self.facts_of(node) for host, node in self.nodes.items()}}
        margin = sum(not own for own in faults.values()) - (len(self.nodes) - 1)
        verdict = FAIL if reasons else PASS
        found = findings_of(verdict, reasons, contract.Evaluation(tuple(reasons), observed, margin))
        return {**found, "failed": required and verdict != PASS, "msg": f"The gate {phase} says {verdict}."}

    def hand_over(self, host, dry):
        """A member that does not lead, or does not run, keeps its place."""
        if host != self.leader or not self.nodes[host].answers:
            return {}
        if not self.successor():
            return {"failed": True, "msg": "No other member has caught up."}
        if not dry:
            self.leader = self.successor()
        return {"changed": True}


class Replicated(Cluster):
    """Redis and PostgreSQL. Their gates let a leader go only if the caller says that it will hand over."""

    def departure(self, target, faults, options):
        reasons = super().departure(target, faults, options)
        if target == self.leader and not options.get("hand_over"):
            reasons.append(Reason("LEADS", FAIL, "is the leader", target))
        return reasons

    def arrival(self, _target, faults, _options):
        return [reason for own in faults.values() for reason in own]


class Redis(Replicated):
    leading = "master"


class Postgresql(Replicated):
    leading = "primary"

    def check_stop(self, node, release):
        super().check_stop(node, release)
        # A member that has failed is reverted at once.
        is_reverted = node.switching != node.here
        promise(node.host in self.drained or not node.is_in_sync or is_reverted, DRAIN_FIRST)

    def rest(self):
        """A drain ends by itself after five minutes."""
        super().rest()
        self.drained.clear()

    def drain(self, member, dry, state="drained"):
        if state == "ready":
            self.drained.discard(member)
            return {}
        answer = self.hand_over(member, dry)
        if not dry and not answer.get("failed"):
            self.drained.add(member)
        return answer


class Mongodb(Cluster):
    leading = "primary"

    def departure(self, target, faults, options):
        """Its gate names the members that are missing."""
        named = [reason for node in self.others(target) for reason in faults[node.host]]
        return [*named, *super().departure(target, faults, options)]


class Neo4j(Cluster):
    """Community: each member follows the outbox by itself."""


class Minio(Cluster):
    """Nodes of different releases form no cluster, so a new release restarts all at once, as the plan announces."""

    is_announced = False

    def check(self):
        if not self.is_announced:
            super().check()

    def check_stop(self, node, release):
        self.is_announced |= release != node.release
        for edge, servers in node.world.drained.items():
            is_spared = self.is_announced or edge in node.world.unreached or not node.answers
            promise(is_spared or f"s3/{node.host}" in servers, DRAIN_FIRST)


class Edge(Cluster):
    """The leader holds the virtual address. No gate tells of it, and it stays where it is (`nopreempt`)."""

    replicates = False
    when_down = WAIT

    def __init__(self, nodes):
        super().__init__(nodes)
        self.leader = next(iter(nodes))
        # Pairs of a host and the holder to which it passes the packets of open connections.
        self.expecting = set()

    def check(self):
        super().check()
        promise(self.nodes[self.leader].answers, "The virtual address has no holder.")

    def gate(self, phase, path=OWN_PAGE, members=(), required=True, **options):
        if path == OWN_PAGE:
            return super().gate(phase, required=required, **options)
        (node,) = (self.nodes[member["name"]] for member in members)
        if node.answers and node.release != MISROUTED:
            return {"verdict": PASS, "reasons": []}
        return {"verdict": FAIL, "failed": required, "msg": f"{path} answers 502.", "reasons": []}

    def leave(self, node, dry):
        if dry or node.host != self.leader:
            return {}
        for other in self.others(node.host):
            is_prepared = (other.host, node.host) in self.expecting or other.host in node.world.unreached
            promise(is_prepared, "The virtual address has moved to a host that resets open connections.")
        answer = self.hand_over(node.host, dry)
        if not answer.get("failed"):
            node.is_stopped = True
            self.drained.add(node.host)
        return answer

    def repair(self, host):
        if host in self.drained:
            self.drained.remove(host)
            self.nodes[host].is_stopped = False


CLUSTERS = {
    "edge": Edge,
    "minio": Minio,
    "mongodb": Mongodb,
    "neo4j": Neo4j,
    "postgresql": Postgresql,
    "redis": Redis,
}


class ClusterWorld(World):
    """The members of ``tier`` form the cluster."""

    def __init__(self, catalog, tier):
        super().__init__(catalog, [])
        self.tier, nodes = tier, {}
        for host in catalog[tier]["hosts"]:
            known_good = [{"set": "run-0002", "release": "old"}, {"set": "run-0001", "release": "older"}]
            nodes[host] = Node(self, tier, host, False, model.Place("old", "a"), {"a": "old"}, known_good, "old")
            self.members[tier, host] = nodes[host]
        self.cluster = CLUSTERS[tier](nodes)

    def check_serving(self):
        self.cluster.check()

    def running(self):
        return {node.release for node in self.cluster.nodes.values()}

    def is_tidy(self):
        return super().is_tidy() and not self.cluster.drained

    def answer(self, call):
        is_edge = self.tier == "edge"
        if call.command.startswith("ip "):
            return {"stdout": "2: eth0 inet 192.0.2.10/32" if call.host == self.cluster.leader else ""}
        if call.command.endswith("routes.json"):
            return {"stdout": "[]"}
        if "journal/open" in call.command and is_edge and call.host in self.cluster.drained:
            return {"stdout": "edge.handover"}
        return super().answer(call)

    def on_gate(self, _host, _dry, **arguments):
        return self.cluster.gate(**arguments)

    on_http_gate = on_minio_gate = on_mongodb_gate = on_neo4j_gate = on_postgresql_gate = on_redis_gate = on_gate

    def on_settings(self, _host, _dry, **_):
        return {}

    on_minio_settings = on_mongodb_settings = on_neo4j_settings = on_postgresql_settings = on_cleanup = on_settings
    on_postgresql_image = on_settings

    def on_redis_failover(self, _host, dry, member, **_):
        return self.cluster.hand_over(member, dry)

    on_mongodb_step_down = on_redis_failover

    def on_postgresql_drain(self, _host, dry, member, state="drained", **_):
        return self.cluster.drain(member, dry, state)

    def on_edge_handover(self, host, dry, state, holder="", **_):
        if state == "left":
            return self.cluster.leave(self.cluster.nodes[host], dry)
        if not dry:
            self.cluster.expecting.add((host, holder))
        return {}

    def on_journal(self, host, dry, **arguments):
        if self.tier == "edge":
            self.cluster.repair(host)
        return super().on_journal(host, dry, **arguments)
