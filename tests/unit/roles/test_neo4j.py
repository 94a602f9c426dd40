# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom the role settles, and what it does to a cluster that no test has: the command for it, with a cypher-shell that only says how it was called."""

from __future__ import annotations

import os
import pathlib
import subprocess
import typing as t

import pytest
import yaml
from plays import write_files
from templates import argument, evaluate, inventory, render

from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j import settings

REPOSITORY = pathlib.Path(__file__).resolve().parents[3]


def test_a_clusters_graph_is_replaced_without_a_password_among_the_arguments(tmp_path: pathlib.Path) -> None:
    (block,) = yaml.safe_load((REPOSITORY / "roles/neo4j/tasks/rebuild_cluster.yml").read_text(encoding="utf-8"))
    (task,) = (task["ansible.builtin.command"] for task in block["block"] if "stdin" in task.get("ansible.builtin.command", {}))
    shell = tmp_path / "cypher-shell"
    shell.write_text('#!/bin/sh\nprintf \'%s\\n\' "$NEO4J_PASSWORD" "$@"\n', encoding="utf-8")
    shell.chmod(0o700)
    environment = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    command = [text.replace("{{ __platform_ip }}", "192.0.2.35") for text in task["argv"][task["argv"].index("bash") :]]
    done = subprocess.run(command, env=environment, input='it\'s $a "secret"\n', capture_output=True, text=True, check=True)
    password, *arguments = done.stdout.splitlines()
    assert password == 'it\'s $a "secret"'
    assert arguments == ["--address=neo4j+ssc://192.0.2.35:7687", "--username=neo4j", "--database=system", "CREATE OR REPLACE DATABASE neo4j WAIT"]


def planned(**states: str) -> dict[str, t.Any]:
    return {"run": "r", "plan": {"tiers": {"neo4j": {"members": {host: {"state": state} for host, state in states.items()}}}}}


@pytest.mark.parametrize(
    ("known", "settled"),
    [
        ({}, 3),
        ({"rollout": {"run": "r"}}, 3),
        ({"rollout": planned(node1="current", node2="current", node3="new")}, 3),
        ({"rollout": planned(node1="current", node2="current", node3="silent")}, 2),
    ],
    ids=["no rollout", "no plan", "all answered", "one is lost"],
)
def test_a_lost_member_does_not_keep_the_others_from_being_settled(known: dict[str, t.Any], settled: int) -> None:
    groups, _hostvars = inventory()
    addresses = evaluate("neo4j", "{{ neo4j_members | map('regex_replace', '$', ':7687') | list }}", groups=groups)
    assert argument("neo4j", "settle", "members", groups=groups, **known) == addresses[:settled]


def test_a_member_that_was_emptied_is_settled_whatever_became_of_the_others() -> None:
    tasks = yaml.safe_load((REPOSITORY / "roles/neo4j/tasks/rebuild.yml").read_text(encoding="utf-8"))
    (task,) = (task for task in tasks if task.get("ansible.builtin.include_tasks") == "settle.yml")
    groups, hostvars = inventory()
    settled = {host: evaluate("neo4j", task["vars"]["neo4j_members"], inventory_hostname=host) for host in groups["neo4j"]}
    assert settled == {host: [hostvars[host]["ansible_host"]] for host in groups["neo4j"]}
    assert "when" not in task


def test_data_are_moved_aside_on_their_own_disk_once(tmp_path: pathlib.Path) -> None:
    """A directory on which a disk is mounted cannot be renamed, so it has to stay. An interrupted rebuild is repeated."""
    tasks = yaml.safe_load((REPOSITORY / "roles/neo4j/tasks/rebuild.yml").read_text(encoding="utf-8"))
    (task,) = (task["ansible.builtin.shell"] for task in tasks if "data aside" in task["name"])
    command = evaluate("neo4j", task["cmd"], neo4j_root=str(tmp_path))
    write_files(tmp_path, {"bin/docker": "#!/bin/sh\n", "data/databases/graph": "old", "data/server_id": "old", "data/.lost/graph": "older"})
    disk = (tmp_path / "data").stat().st_ino

    def move() -> dict[str, str]:
        subprocess.run(["/bin/sh", "-c", command], env={**os.environ, "PATH": f"{tmp_path}/bin:{os.environ['PATH']}"}, check=True)
        return {str(file.relative_to(tmp_path / "data")): file.read_text() for file in (tmp_path / "data").rglob("*") if file.is_file()}

    aside = {".aside/databases/graph": "old", ".aside/server_id": "old", ".lost/graph": "older"}
    assert move() == aside
    write_files(tmp_path, {"data/databases/graph": "half"})
    assert move() == aside
    assert (tmp_path / "data").stat().st_ino == disk


def changed(*without: str, **values: t.Any) -> dict[str, t.Any]:
    """The example inventory without some groups, and with further variables on all hosts."""
    groups, hostvars = inventory()
    return {
        **values,
        "groups": {name: hosts for name, hosts in groups.items() if name not in without},
        "hostvars": {host: {**variables, **values} for host, variables in hostvars.items()},
    }


@pytest.mark.parametrize(
    ("without", "values", "outbox"),
    [
        ((), {}, True),
        (("api",), {}, False),
        (("mongodb",), {}, False),
        ((), {"neo4j_applier": False}, False),
        ((), {"neo4j_applier": "no"}, False),
        (("api",), {"neo4j_applier": True}, True),
        ((), {"platform_apps": {"api": {"image": "registry.example.org/own:1", "hosts": "api"}}}, False),
    ],
)
def test_the_outbox_is_the_default_of_the_example_only(without: tuple[str, ...], values: dict[str, t.Any], outbox: bool) -> None:
    known = changed(*without, neo4j_api_password="one", neo4j_applier_password="two", **values)
    assert evaluate("neo4j", "{{ neo4j_applier | bool }}", **known) is outbox
    assert evaluate("neo4j", "{{ (neo4j_users + neo4j_constraints) | map(attribute='name') }}", **known) == (
        ["api", "applier", "insight_id", "outbox_id"] if outbox else []
    )
    assert bool(evaluate("api", "{{ api_neo4j_members }}", **known)) is outbox


def test_direct_mode_needs_nothing_of_the_example() -> None:
    known = changed("api", "mongodb", platform_images={"neo4j": "neo4j@sha256:1"})
    assert list(yaml.safe_load(render("neo4j", "compose.yml", **known))["services"]) == ["neo4j"]
    assert argument("neo4j", "release", "images", **known) == ["neo4j@sha256:1"]
    assert argument("neo4j", "settle", "users", **known) == []


@pytest.mark.parametrize(("edition", "roles"), [("community", []), ("enterprise", ["architect"])])
def test_an_application_gets_a_user_that_may_write(edition: str, roles: list[str]) -> None:
    app = {"image": "registry.example.org/own:1", "hosts": "api"}
    apps = {"my-app": {**app, "uses": {"neo4j": {}}}, "other": app}
    known = changed(platform_apps=apps, neo4j_applier=False, neo4j_edition=edition, platform_ca_passphrase="a passphrase")
    (user,) = argument("neo4j", "settle", "users", **known)
    assert settings.NAME.fullmatch(user["name"]) and len(user["password"]) >= 8
    assert (user["roles"], user["state"]) == (roles, "present")


@pytest.mark.parametrize(("members", "remain"), [(1, 0), (2, "default")])
def test_only_a_single_member_may_go(members: int, remain: t.Any) -> None:
    groups = {"neo4j": inventory()[0]["neo4j"][:members]}
    assert argument("neo4j", "gate", "min_available", groups=groups, omit="default") == remain


def test_a_new_image_of_the_api_does_not_change_neo4j() -> None:
    images = [{"neo4j": "neo4j@sha256:1", "api": f"api@sha256:{number}"} for number in (1, 2)]
    assert len({render("neo4j", "compose.yml", platform_images=each) for each in images}) == 1


@pytest.mark.parametrize(
    ("states", "waits"),
    [((), True), (("current", "changed"), True), (("current", "new"), False), (("new", "new"), False)],
    ids=["the appliers are not in the rollout", "both run", "one is added", "a first run"],
)
def test_the_gate_waits_for_no_applier_that_the_rollout_starts_later(states: tuple[str, ...], waits: bool) -> None:
    known = changed()
    for host, state in zip(known["groups"]["neo4j"], states, strict=False):
        known["hostvars"][host]["app_applier_release"] = {"state": state}
    outbox = argument("neo4j", "gate", "outbox", omit="none", __neo4j_gate_outbox="all", **known)
    assert outbox == ("all" if waits else "none")
