# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tier decides without a server: who founds a cluster, its parameters, its accounts, and which log a restore needs."""

from __future__ import annotations

import re
import runpy

import pytest
import yaml
from backup_program import code, part
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.filter._for_roles import postgresql_config
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import cluster, settings
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.settings import Database, Role

ROLE = REPOSITORY / "roles" / "postgresql"
EMPTY, RUNS = {"empty": True}, {"members": [{"name": "b"}]}
MIB = 2**20
# RFC 7677's password and salt.
PENCIL = "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU="


@pytest.fixture
def program(monkeypatch):
    """The names of a program of the release."""
    monkeypatch.syspath_prepend(ROLE / "templates/release/config")
    return lambda name: runpy.run_path(str(ROLE / "templates/release/config" / name))


@pytest.mark.parametrize(
    ("name", "answers", "action"),
    [
        ("a", {}, "found"),
        ("a", {"b": EMPTY, "c": EMPTY}, "found"),
        ("b", {"a": EMPTY, "c": EMPTY}, "wait"),
        ("a", {"b": EMPTY, "c": None}, "wait"),
        ("a", {"b": EMPTY, "c": {"code": 14, "message": "no leader"}}, "wait"),
        ("a", {"b": RUNS, "c": None}, "join"),
        ("c", {"a": EMPTY, "b": RUNS}, "join"),
    ],
)
def test_an_empty_etcd_founds_a_cluster_only_where_all_are_empty(program, name, answers, action):
    assert program("start_etcd.py")["decide"](name, answers)[0] == action


@pytest.mark.parametrize(
    ("answer", "objects", "waits"),
    [({"patroni": {}}, False, False), (None, True, True), ({"error": "?"}, True, True), ({"patroni": {}, "database_system_identifier": "7"}, True, False)],
)
def test_a_cluster_is_created_only_where_no_member_has_data(program, answer, objects, waits):
    text, waiting = program("check_empty.py")["objection"]({"b": {"patroni": {}}, "c": answer})
    assert (bool(text), waiting) == (objects, waits)


def config(parameters=None, **changes):
    given = {"members": 3, "memory": "1g", "cpus": 2, "connections": 200, "wal_limit": "4g", "ttl": 20, "backed_up": True}
    return postgresql_config(parameters or {}, **{**given, **changes})


@pytest.mark.parametrize(("memory", "buffers", "work"), [("384m", "96MB", "2MB"), ("8Gi", "2048MB", "10MB"), ("512g", "131072MB", "256MB")])
def test_memory_settings_follow_from_the_limit(memory, buffers, work):
    local = config(memory=memory)["local"]
    assert (local["shared_buffers"], local["work_mem"]) == (buffers, work)


def test_a_parameter_goes_to_where_patroni_reads_it():
    found = config({"Work_Mem": "9MB", "jit": False, "max_locks_per_transaction": 128, "fsync": False})
    assert [found["local"].get(name) for name in ("work_mem", "jit", "fsync", "max_locks_per_transaction")] == ["9MB", "off", "on", None]
    assert found["shared"]["postgresql"]["parameters"] == {"max_connections": 200, "max_locks_per_transaction": 128}


def test_one_member_waits_for_no_replica_and_without_backups_no_log_is_kept():
    three, one = config()["shared"], config(members=1, backed_up=False)["shared"]
    assert [(each["synchronous_mode"], each["synchronous_mode_strict"], list(each["slots"])) for each in (three, one)] == [
        ("quorum", True, ["backup"]),
        (False, False, []),
    ]


def test_the_descriptor_the_role_and_the_modules_have_the_same_ports():
    descriptor, variables = (yaml.safe_load((ROLE / name).read_text()) for name in ("meta/tier.yml", "vars/main.yml"))
    ports = variables["__postgresql_ports"]
    assert {row["port"] for row in descriptor["ports"]} == set(ports.values()) and cluster.PORTS.items() <= ports.items()
    assert descriptor["offers"]["choices"]["port"]["cases"].items() <= ports.items()


def test_no_shared_code_of_rollouts_firewall_certificates_or_the_edge_names_the_tier():
    folders = [
        "plugins/plugin_utils/_rollout",
        "plugins/plugin_utils/_apps",
        "playbooks/internal",
        *(f"roles/{name}" for name in ("rollout", "host", "tls", "edge", "app")),
    ]
    files = [path for folder in folders for path in (REPOSITORY / folder).rglob("*") if path.is_file() and path.suffix not in (".pyc", ".md")]
    # The tiers' own hooks are no shared code.
    files = [path for path in files if path.parent != REPOSITORY / "plugins/plugin_utils/_rollout/tiers"]
    files += [REPOSITORY / f"plugins/plugin_utils/_catalog/{name}.py" for name in ("firewall", "certificates", "routing")]
    assert len(files) > 50 and [path for path in files if re.search(rb"(?i)postgres|patroni", path.read_bytes())] == []


def user(**changes):
    return {"name": "app", "password": "pencil", "kind": "owner", "database": "shop", "extensions": [], "state": "present", **changes}


ROLES = {"owner_shop": Role(), "app": Role(login=True, verifier=PENCIL, groups=("owner_shop",), acts_as="owner_shop")}


@pytest.mark.parametrize(
    ("wanted", "databases", "texts"),
    [
        (user(), {"shop": Database("owner_shop")}, []),
        (user(password="pen"), {"shop": Database("owner_shop")}, ["user app: password"]),
        (user(), {"shop": Database("postgres", public=True)}, ["database shop: owner", "database shop: closed to other users"]),
        (user(kind="backup"), {"shop": Database("owner_shop")}, ["user app: rights"]),
        (user(state="absent"), {}, []),
        (
            user(database="mall"),
            {"shop": Database("owner_shop")},
            ["role owner_mall: created", "database mall: created", "database mall: closed to other users"]
            + ["user app: leaves owner_shop", "user app: joins owner_mall", "user app: acts as owner_mall"],
        ),
    ],
)
def test_only_what_differs_is_changed(wanted, databases, texts):
    found = settings.changes([wanted], ROLES, databases, lambda password: "verifier")
    assert [change.text for change in found] == texts and not any(wanted["password"] in change.statement for change in found)


@pytest.mark.parametrize(
    ("users", "tracked", "removed", "marked"),
    [
        ([user(name="reports")], ["reports"], [], []),
        ([user(name="reports"), user()], ["app"], [], ["user app: tracked"]),
        ([], [], ["reports"], []),
        ([], None, [], []),
        ([user(state="absent"), user(name="never", state="absent")], ["app", "never"], ["reports", "app"], []),
    ],
)
def test_only_an_account_that_was_listed_goes_with_its_entry(users, tracked, removed, marked):
    roles = {**ROLES, "reports": Role(comment=settings.TRACKED), "by_hand": Role(comment="Ours")}
    assert settings.removed(users, roles, tracked) == removed
    assert [change.text for change in settings.marks(users, roles, tracked or ())] == marked


@pytest.mark.parametrize(
    "wrong", [{"name": 'a"; DROP'}, {"name": "postgres"}, {"name": "owner_shop"}, {"password": None}, {"database": "template1"}, {"extensions": ["a b"]}]
)
def test_a_wrong_user_is_refused(wrong):
    assert (len(list(settings.problems([user(**wrong)]))), list(settings.problems([user()]))) == (1, [])


@pytest.mark.parametrize(
    ("begin", "end", "timeline", "history", "names"),
    [
        ("0/2000028", "0/3000000", 1, "", ["1:0:2"]),
        ("0/2000028", "0/3000001", 1, "", ["1:0:2", "1:0:3"]),
        ("0/FF000028", "1/10", 1, "", ["1:0:FF", "1:1:0"]),
        ("0/2000028", "0/4000100", 2, "1\t0/3000500\tno recovery target specified\n", ["1:0:2", "2:0:3", "2:0:4"]),
        ("0/2000028", "0/4000100", 3, "1\t0/3000500\tx\n\n2\t0/3000900\tx\n", ["1:0:2", "3:0:3", "3:0:4"]),
        ("0/2000028", "0/3000100", 2, "1\t0/3000000\tx\n", ["1:0:2", "2:0:3"]),
    ],
)
def test_the_segments_of_a_recovery(begin, end, timeline, history, names):
    wal = part("postgresql.wal")
    assert wal.needed(wal.position(begin), wal.position(end), timeline, wal.history_of(history)) == [
        "".join(each.zfill(8) for each in name.split(":")) for name in names
    ]


PROMOTED = "1\t0/100000\tno recovery target specified\n\n2\t{}\tno recovery target specified\n"


@pytest.mark.parametrize(
    ("server", "cause"),
    [
        (("7", 2, 40 * MIB), ""),
        (("7", 2, 39 * MIB), "earlier state"),
        (("7", 3, 50 * MIB, PROMOTED.format("0/2800000")), ""),
        (("7", 3, 37 * MIB, PROMOTED.format("0/2400000")), ""),
        (("7", 3, 50 * MIB, PROMOTED.format("0/23FFFF8")), "failover"),
        (("7", 3, 50 * MIB, "2\t0/2800000\tbefore 2026-12-17 14:30:00+00\n"), "restored"),
        (("7", 1, 50 * MIB), "restored"),
        (("8", 2, 50 * MIB), "new one"),
    ],
)
def test_when_the_log_cannot_be_continued(server, cause):
    """40 MiB are collected, and 36 are in a backup."""
    wal = part("postgresql.wal")
    found = wal.break_in(wal.Log("7", 2, 40 * MIB), 36 * MIB, wal.Log(*server))
    assert cause in found and bool(found) == bool(cause)


@pytest.mark.parametrize(
    ("collected", "same"), [(b"a" * 5000, True), (b"a" * 96 + bytes(4000) + b"a", True), (b"a" * 4999 + b"b", False), (b"a" * 5001, False)], ids=range(4)
)
def test_zeros_from_a_power_cut_are_no_other_history(collected, same):
    assert part("postgresql.wal").agree(collected, b"a" * 5000) == same


def test_log_that_a_failover_has_discarded_is_collected_again_without_touching_the_set(tmp_path):
    spool, names = part("postgresql.spool"), [part("postgresql.wal").name_of(1, number) for number in (1, 2, 3)]
    chain = spool.Spool(tmp_path / "set").begin("7", "")
    for name in [*names[:2], f"{names[2]}.partial"]:
        (chain.folder / name).write_bytes(b"log\0\0")
    assert chain.end().position == 48 * MIB + 3
    assert [spool.take(name, chain.folder, tmp_path) for name in names[1:]] == [names[1], f"{names[2]}.partial"]
    chain.rewind(1, 33 * MIB)
    assert sorted(file.name for file in chain.folder.iterdir()) == [names[0], f"{names[1]}.partial"]
    assert (tmp_path / names[1]).stat().st_nlink == 1


@pytest.mark.parametrize(
    ("situation", "reason"),
    [
        ({}, ""),
        ({"newer": ["blog"], "rebuilt": True}, ""),
        ({"newer": ["blog"]}, "lacks blog"),
        ({"only": "shop"}, "other databases"),
        ({"opens": False}, "major version"),
        ({"unready": ["192.0.2.1:5432"]}, "192.0.2.1"),
        ({"port_problems": ["port 5433 is blocked"]}, "5433"),
    ],
)
def test_when_a_restore_is_physical(situation, reason):
    replace = part("postgresql.replace")
    found = replace.why_logical(replace.Situation(**situation))
    assert reason in found and bool(found) == bool(reason)


@pytest.mark.parametrize(("total", "free", "fits"), [(10_000, 2000, True), (10_000, 1999, False), (10**6, 3048, True), (10**6, 3047, False)])
def test_a_restore_leaves_a_reserve_on_each_member(total, free, fits):
    replace = part("postgresql.replace")
    assert (replace.lack_of_space({"member": replace.Space(total * MIB, free * MIB, 0)}, 1000 * MIB) == "") == fits


def test_a_second_restore_keeps_what_the_first_has_replaced():
    kept_name = part("postgresql.logical").kept_name
    assert [kept_name("shop", {"shop": 17, **more}) for more in ({}, {"shop-replaced": 16})] == ["shop-replaced", "shop-17-replaced"]


def test_a_set_is_checked_and_tidied(tmp_path):
    driver, names = part("postgresql.backup"), [f"wal-a/{1:08X}{number:016X}" for number in range(4)]
    for name in [*names, "base-1/backup_manifest", "base-0/backup_manifest"]:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        with (tmp_path / name).open("wb") as stream:
            stream.truncate(16 * MIB)
    manifest = {"wal": "wal-a", "bases": [{"name": "base-1", "position": 20 * MIB}], "slices": [{"file": names[1]}, {"file": f"{names[2]}.partial"}]}
    (tmp_path / names[3]).rename(tmp_path / f"{names[3]}.partial").write_bytes(b"begun")
    driver.tidy(tmp_path, manifest)
    assert sorted(str(path.relative_to(tmp_path)) for path in tmp_path.glob("*/*")) == ["base-1/backup_manifest", *names[1:3]]
    assert code(lambda: driver.check(tmp_path, manifest)) == ""
    assert code(lambda: driver.check(tmp_path, {**manifest, "wal": "../other"})) == "FORGED"
    (tmp_path / names[2]).write_bytes(b"short")
    assert code(lambda: driver.check(tmp_path, manifest)) == "TRUNCATED"
    (tmp_path / names[1]).unlink()
    assert code(lambda: driver.check(tmp_path, manifest)) == "SLICE_MISSING"
