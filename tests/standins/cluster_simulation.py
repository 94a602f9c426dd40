# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives the rollout of one database or of the edge against simulated_clusters.py, as simulation.py does."""

import functools

from simulated_clusters import BAD, OWN_PAGE, ClusterWorld
from simulated_hosts import promise
from simulation import FAULTS, WEB, Attempt, Platform

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls

HOSTS = {"edge": "abc", "minio": "abcd", "mongodb": "abc", "neo4j": "ab", "postgresql": "abc", "redis": "abc"}
APPS = {"web": {**WEB, "health": "/health"}}
# In place of a release: the members restart with the one that they have, or they are rolled back.
RESTART, ROLLBACK = "old", ""
# The variables of roles that decide what a hook calls. The model reads no others.
ROLE_VALUES = {
    "platform_vip": "192.0.2.10",
    "edge_stop_grace_seconds": 30,
    "neo4j_edition": "community",
    "__edge_apart": False,
    "__edge_balanced": False,
    "__edge_keepalive_seconds": 20,
    "__edge_root": "/srv/edge",
    "__edge_routing": {"routes": {"web": ["example.org/"]}},
    "__postgresql_config": {"shared": {}},
}


@functools.cache
def catalog_of(tier):
    groups = {"app": ["a"], "edge": ["a", "b"], tier: list(HOSTS[tier])}
    sources = own_sources()
    catalog, problems = with_applications(sources, APPS, "roles/app", groups, {}, "example.org")
    assert not problems
    return selected(catalog)


class ClusterPlatform(Platform):
    """An inventory that wants a ``release`` of one tier, and has found the others unchanged."""

    def __init__(self, tier, catalog, release, off=()):
        super().__init__(catalog, release, off)
        self.tiers = {tier: catalog[tier]}
        self.variables["__rollout_backup_seconds"] = 60
        self.run.record.unchanged.tiers = [name for name in catalog if name != tier]
        for facts in self.run.facts.values():
            facts.pop(f"{tier}_release", None)

    def context(self, host):
        return HostContext(self, host)

    def plan(self, *objections):
        gates = {tier: answer for (tier, _host), answer in self.run.record.gates.items()}
        leaders = [host for host, facts in self.run.facts.items() if facts.get("edge_leader")]
        return plan.plan(self.tiers, self.reported, gates, {}, {"edge": leaders}, objections=objections)


class HostContext:
    """The roles' variables on one host. A host's address is its name."""

    def __init__(self, platform, host):
        self.platform, self.host = platform, host
        self.run, self.variables, self.application = platform.run, platform.variables, platform.application
        self.origin, self.flag, self.job_timer = platform.origin, platform.flag, platform.job_timer
        self.role_values = {**ROLE_VALUES, "__platform_ip": host}

    @property
    def reported(self):
        return self.platform.reported

    def addresses(self, hosts):
        return list(hosts)

    def role_value(self, tier, name, **variables):
        if not name.endswith("_options"):
            return self.role_values.get(name, name)
        found = dict.fromkeys(("masters", "sentinels", "ca_file", "key_file"), ())
        found["members"] = [{"name": host} for host in self.run.catalog[tier]["hosts"]]
        found.update(path=OWN_PAGE, through="https://example.org", hand_over=variables.get("platform_gate_hand_over"))
        return {**found, **variables}

    def tier_staging(self, tier, variables):
        release = "-without-".join([self.platform.release, *variables["__edge_unrouted"]])
        return calls.Call("release", {"state": "staged", "tier": tier, "release": release})


def world_of(tier, **last_member):
    """The keywords set fields of the last member, such as `is_stuck`."""
    world = ClusterWorld(catalog_of(tier), tier)
    vars(world.cluster.nodes[HOSTS[tier][-1]]).update(last_member)
    return world


def attempt(world, release, seed=0, fault="", number=-1, off=()):
    """Returns the attempt and the engine's Run, after what must hold at the end of any run."""
    for node in world.cluster.nodes.values():
        node.must_restart = release == RESTART
    made = Attempt(world, seed, fault, number, inventory=functools.partial(ClusterPlatform, world.tier))
    run = made.run(release, off)
    faulty = made.made[number] if fault else calls.Call()
    undoes = faulty.arguments.get("state") in ("ready", "released", "reverted", "renewed", "repaired")
    if not fault or (fault == "fail" and not undoes):
        promise(world.is_tidy(), "The run has left a drain or its lock.")
    if run.succeeded() and not made.is_killed:
        promise(world.running() == {release or "older"}, "A run has succeeded, and another release runs.")
        is_whole = all(node.is_in_sync for node in world.cluster.nodes.values())
        promise(is_whole, "A run has succeeded, and has not seen all members healthy.")
    if fault in ("drop", "hang", "sleep") and faulty.host and release not in BAD:
        promise(not run.rolls_back(), "A lost host has caused a rollback.")
    world.cluster.rest()
    promise(fault != "interrupt" or world.is_tidy(), "Ctrl-C has left a drain or the lock.")
    return made, run


def simulate(tier, release, seed=0, fault="", number=-1, **last_member):
    """A run with a fault, then one without. After a bad release, a good one follows. Returns the first attempt."""
    world = world_of(tier, **last_member)
    first, run = attempt(world, release, seed, fault, number)
    if fault and (release or world.running() != {"older"} or not world.is_tidy()):
        _second, run = attempt(world, release, seed + 1)

    if last_member.get("is_stuck"):
        promise(not run.succeeded(), "A run has succeeded although a member lags.")
        return first
    if release in BAD:
        promise(not run.succeeded(), "A bad release has passed.")
        # A member that was down is started without a gate of its own, so the run may stop without a verdict on it.
        nodes = list(world.cluster.nodes.values())
        ran_before = nodes[:-1] if last_member.get("is_stopped") else nodes
        promise(fault or {node.release for node in ran_before} == {"old"}, "A bad release was not rolled back.")
        release = "new"
        _third, run = attempt(world, release, seed + 2)
    if release:
        promise(run.succeeded(), f"The next run has not finished the rollout: {run.problems()}")
        recorded = {node.known_good[0]["release"] for node in world.cluster.nodes.values()}
        promise(recorded == {release}, "The release is not the last known good one.")
    else:
        promise(world.running() == {"older"}, f"It is not rolled back: {run.problems()}")
    return first


def with_every_fault(tier, release, seed=0, faults=FAULTS, **last_member):
    """Returns the calls of the run without a fault."""
    made = simulate(tier, release, seed, **last_member).made
    for number, call in enumerate(made):
        for fault in faults:
            try:
                simulate(tier, release, seed, fault, number, **last_member)
            except AssertionError as error:
                error.add_note(f"{tier}, {release or 'rollback'}, seed {seed}: {fault} at call {number}, {call}")
                raise
    return made
