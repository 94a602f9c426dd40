# SPDX-License-Identifier: GPL-3.0-or-later
"""What a member runs against what it should run."""

from __future__ import annotations

import json

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import (
    CERTIFICATE,
    Change,
    Container,
    Seen,
    Wanted,
    add_known_good,
    compare,
    current_project,
    parse_containers,
    releases_to_remove,
    repo_digest,
    server_version,
    slot_to_drain,
    slot_to_start,
)

WANTED = Wanted("r2", ["cache", "queue"], since=100.0)


def container(service, state="running", release="r2", unhealthy=False, slot="a", started=None, blind_to=""):
    return Container(f"redis-{service}-1", service, state, release, unhealthy, slot, started, blind_to)


BOTH = [container("cache"), container("queue")]


@pytest.mark.parametrize(
    ("seen", "state", "reason"),
    [
        (Seen(None, []), "new", "nothing of this tier is running"),
        (Seen("r2", []), "new", "nothing of this tier is running"),
        (Seen("r2", [container("cache", "exited"), container("queue", "exited")]), "new", "nothing of this tier"),
        (Seen("r1", [container("cache", "restarting", "r1")]), "new", "nothing of this tier"),
        (Seen("r2", BOTH), "current", None),
        (Seen("r1", [container("cache", release="r1"), container("queue", release="r1")]), "changed", "release r1 -> r2"),
        (Seen("r1", BOTH), "changed", "release r1 -> r2"),
        (Seen(None, BOTH), "changed", "release unknown -> r2"),
        (Seen("r2", [container("cache")]), "drifted", "queue: no container"),
        (Seen("r2", [container("cache"), container("queue", "exited")]), "drifted", "queue: container is exited"),
        (Seen("r2", [container("cache"), container("queue", "paused")]), "drifted", "queue: container is paused"),
        (Seen("r2", [container("cache"), container("queue", release="r1")]), "drifted", "queue: container runs release r1"),
        (Seen("r2", [container("cache"), container("queue", release="")]), "drifted", "queue: container runs release unknown"),
        (Seen("r2", [container("cache"), container("queue", unhealthy=True)]), "drifted", "queue: container is unhealthy"),
        (Seen("r2", [container("cache"), container("queue", blind_to="/disk")]), "drifted", "queue: container does not see the disk that was mounted on /disk"),
        (Seen("r2", [*BOTH, container("old")]), "drifted", "old: container belongs to no service"),
        (Seen("r2", BOTH, switched_from="r1"), "changed", "did not finish its switch from release r1"),
        (Seen("r2", BOTH, switched_from=""), "changed", "did not finish its switch from release none"),
        (Seen("r2", [container("cache", "restarting")], switched_from="r1"), "new", "nothing of this tier"),
        (Seen("r2", BOTH, live_differs=True), "reload", "live files differ"),
        (Seen("r2", BOTH, reload_pending=True), "reload", "did not finish its reload"),
        (Seen("r2", BOTH, slot="b"), "drifted", "cache: no container"),
        (Seen("r2", [*BOTH, container("cache", release="r1", slot="b")]), "drifted", "cache: a container is left in slot b"),
        (Seen("r2", [*BOTH, container("cache", "exited", slot="b")]), "drifted", "cache: a container is left in slot b"),
        (Seen("r2", [container("cache", started=99.0), container("queue", started=101.0)]), "changed", "a restart was asked for"),
        (Seen("r2", [container("cache", started=100.0), container("queue", started=101.0)]), "current", None),
        (Seen("r1", [container("cache", release="r1")], live_differs=True), "changed", "release r1 -> r2"),
        (Seen("r2", [container("cache")], live_differs=True), "drifted", "queue: no container"),
    ],
)
def test_the_state_of_a_member(seen, state, reason):
    found, reasons = compare(WANTED, seen)
    assert found == state
    if reason is None:
        assert reasons == []
    else:
        assert any(reason in change.full for change in reasons)


def row(**changes):
    base = {
        "Names": "redis-cache-1",
        "State": "running",
        "Status": "Up 2 hours (healthy)",
        "Labels": "com.docker.compose.service=cache,novacorrente.release=r2,com.docker.compose.oneoff=False,com.docker.compose.depends_on=",
    }
    return json.dumps({**base, **changes})


def test_containers_are_read_from_the_engines_answer():
    assert parse_containers(row() + "\n") == [Container("redis-cache-1", "cache", "running", "r2", False)]
    assert parse_containers(row(Status="Up 3 minutes (unhealthy)"))[0].unhealthy
    assert not parse_containers(row(Status="Up 3 seconds (health: starting)"))[0].unhealthy
    assert parse_containers(row(Labels="com.docker.compose.oneoff=True,com.docker.compose.service=cache")) == []
    assert parse_containers("\n") == []
    assert parse_containers(row(Labels=""))[0].release == ""


def test_old_releases_go_but_never_those_in_use():
    releases = {"a": 1.0, "b": 2.0, "c": 3.0, "d": 4.0, "e": 5.0}
    assert releases_to_remove(releases, {"a", "e"}, 1) == ["c", "b"]
    assert releases_to_remove(releases, {"a", "e"}, 0) == ["d", "c", "b"]
    assert releases_to_remove(releases, set(releases), 0) == []


def test_the_slot_is_that_of_the_compose_project():
    labels = "com.docker.compose.project=api{},com.docker.compose.service=api,novacorrente.tier=api"
    assert [parse_containers(row(Labels=labels.format(rest)))[0].slot for rest in ("", "-b")] == ["a", "b"]
    assert current_project(b"RELEASE_ID=r1\nCOMPOSE_PROJECT_NAME=api-b\nSLOT_PORT=8002\n", "api") == "api-b"
    assert current_project(None, "api") == "api"


API = Wanted("r2", ["api"], since=100.0)


def api(slot, release="r2", **more):
    return container("api", release=release, slot=slot, **more)


@pytest.mark.parametrize(
    ("slot", "seen"),
    {
        "nothing was ever here": ("a", Seen(None, [])),
        "nothing runs": ("b", Seen("r1", [api("b", "r1", state="exited")], slot="b")),
        "the old one runs": ("b", Seen("r1", [api("a", "r1")])),
        "the old one runs in the second slot": ("a", Seen("r1", [api("b", "r1")], slot="b")),
        "the old one is unhealthy": ("b", Seen("r1", [api("a", "r1", unhealthy=True)])),
        "it runs beside the old one": ("b", Seen("r1", [api("a", "r1"), api("b")])),
        "it fails beside the old one": ("b", Seen("r1", [api("a", "r1"), api("b", unhealthy=True)])),
        "it is current, with the old one beside it": ("b", Seen("r2", [api("a", "r1"), api("b")], slot="b")),
        "only the other slot is well": ("a", Seen("r1", [api("a", "r1", unhealthy=True), api("b", "r0")])),
        "it was started before a first switch could end": ("a", Seen(None, [api("a")])),
        "it is to be restarted": ("b", Seen("r2", [api("a", started=99.0)])),
        "it was restarted beside itself": ("b", Seen("r2", [api("a", started=99.0), api("b", started=101.0)])),
    }.values(),
)
def test_what_serves_goes_on_serving(slot, seen):
    assert slot_to_start(API, seen) == slot


def after_a_kill(*containers):
    """The release in slot b is current, and r0 in slot a was not retired."""
    return Seen(containers[-1].release, list(containers), switched_from="r0", slot="b")


@pytest.mark.parametrize(
    ("slot", "seen"),
    {
        "the free slot is empty": ("", Seen("r1", [api("a", "r1")])),
        "a third release replaces the unproven one": ("b", after_a_kill(api("a", "r0"), api("b", "r1"))),
        "the unproven one is the wanted one": ("", after_a_kill(api("a", "r0"), api("b"))),
        "the unproven one has ended": ("", after_a_kill(api("a", "r0"), api("b", "r1", state="exited"))),
        "the old one is unhealthy": ("a", after_a_kill(api("a", "r0", unhealthy=True), api("b", "r1"))),
        "none is well": ("", after_a_kill(api("a", "r0", unhealthy=True), api("b", "r1", unhealthy=True))),
    }.values(),
)
def test_a_slot_that_runs_is_drained_before_it_is_replaced(slot, seen):
    assert slot_to_drain(API, seen) == slot


def test_proven_sets_are_remembered_newest_first():
    known_good = []
    for number in range(7):
        known_good = add_known_good(known_good, f"s{number}", f"r{number}")
    assert [entry["set"] for entry in known_good] == ["s6", "s5", "s4", "s3", "s2"]
    assert add_known_good(known_good, "s6", "r6") == known_good
    assert add_known_good(known_good, "s7", "r6") == known_good, "a restart has pushed out what there is to go back to"
    assert [entry["set"] for entry in add_known_good(known_good, "s4", "r4")] == ["s4", "s3", "s2"]


def test_a_renewed_certificate_is_nothing_to_go_back_from():
    known_good = [{"set": "s2", "release": "r2"}, {"set": "s1", "release": "r1"}]
    label = Change.of("another certificate", CERTIFICATE)
    assert add_known_good(known_good, "s3", "r3", lambda before: [label] if before == "r2" else []) == [{"set": "s2", "release": "r3"}, known_good[1]]
    for reasons in ([], [label, Change.of("image neo4j 5.25 -> 5.26")]):
        assert add_known_good(known_good, "s3", "r3", lambda _before, reasons=reasons: reasons) == [{"set": "s3", "release": "r3"}, *known_good]


@pytest.mark.parametrize(
    ("environment", "version"),
    [
        (["PATH=/usr/bin", "MONGO_MAJOR=8.0", "MONGO_VERSION=8.0.4"], "8.0.4"),
        (["NEO4J_TARBALL=neo4j-community-5.26.30-unix.tar.gz", "NEO4J_EDITION=community"], "5.26.30"),
        (["NEO4J_TARBALL=neo4j-enterprise-2025.10.1-unix.tar.gz"], "2025.10.1"),
        (["GOSU_VERSION=1.17", "REDIS_VERSION=7.2.13"], "7.2.13"),
        (["REDIS_DOWNLOAD_URL=https://github.com/redis/redis/archive/refs/tags/8.2.2.tar.gz"], "8.2.2"),
        (["REDIS_DOWNLOAD_URL=http://download.redis.io/releases/redis-7.4.1.tar.gz"], "7.4.1"),
        (["PYTHON_VERSION=3.13.1", "MONGO_VERSION="], ""),
        ([], ""),
    ],
)
def test_official_images_tell_their_servers_version(environment, version):
    assert server_version(environment) == version


@pytest.mark.parametrize(
    ("reference", "listed"),
    [
        ("docker.io/library/redis@sha256:ab", "redis@sha256:ab"),
        ("docker.io/redis:8.2@sha256:ab", "redis@sha256:ab"),
        ("docker.io/minio/minio@sha256:ab", "minio/minio@sha256:ab"),
        ("[2001:db8::1]:5000/redis:8@sha256:ab", "[2001:db8::1]:5000/redis@sha256:ab"),
        ("192.0.2.20:5000/library/redis@sha256:ab", "192.0.2.20:5000/library/redis@sha256:ab"),
    ],
)
def test_the_engine_lists_images_by_a_shorter_name(reference, listed):
    assert repo_digest(reference) == listed
