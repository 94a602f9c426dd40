# SPDX-License-Identifier: GPL-3.0-or-later
"""What is given on the command line, or by a survey of AWX, as the playbooks take it."""

from __future__ import annotations

import json
import pathlib
import typing as t

import pytest
import yaml
from plays import HERE, REPOSITORY, run_playbook, write_files
from templates import evaluate


def run(home: pathlib.Path, playbook: str, options: t.Mapping[str, t.Any], *words: str) -> tuple[int, str]:
    """With a platform of three hosts, all of them this machine, on which nothing runs."""
    groups = {"redis": {"hosts": {"data1": {}}}, "worker": {"hosts": {"app1": {}, "app2": {}}}, "backup": {"hosts": {"data1": {}}}}
    apps = {"worker": {"image": "example.org/worker:1", "hosts": "worker"}}
    variables = {**HERE, "platform_root": str(home), "platform_apps": apps}
    write_files(home, {"hosts.json": {"all": {"vars": variables, "children": groups}}, "bin/docker": "#!/bin/sh\nexit 1\n"})
    return run_playbook(home, f"playbooks/{playbook}.yml", "-e", json.dumps(options), *words)


@pytest.mark.parametrize(
    "case",
    [
        # It would be empty for all that a plan looks at.
        ("plan", {"tier": ""}, "tier is empty; it has to be one of redis, worker."),
        ("rollback", {"rollback_tier": "worker"}, "rollback_tier is no longer an option; give tier=worker"),
        (
            "internal/open",
            {"maintenance_packages": "dokcer", "maintenance_reboot": "yes", "maintenance_hosts": "worker[0:1]:!ap2"},
            "maintenance_packages is dokcer; it has to be one of none, docker, all.",
            "maintenance_reboot is yes; it has to be one of if_needed, true, false.",
            "maintenance_hosts is worker[0:1]:!ap2; the inventory has no host or group ap2.",
        ),
    ],
)
def test_what_cannot_work_is_refused_before_the_lock_is_taken(tmp_path: pathlib.Path, case: tuple[t.Any, ...]) -> None:
    playbook, options, *says = case
    code, shown = run(tmp_path, playbook, options)
    assert code != 0 and all(text in shown for text in says), shown
    assert not (tmp_path / "journal/lock.json").exists()


@pytest.mark.parametrize(
    ("playbook", "options"), [("status", {}), ("restore", {"restore_tier": "redis", "restore_to": "newest", "restore_confirm": "novacorrente"})]
)
def test_what_is_about_all_hosts_is_refused_for_some(tmp_path: pathlib.Path, playbook: str, options: dict[str, t.Any]) -> None:
    code, shown = run(tmp_path, playbook, options, "--limit", "app1")
    assert code != 0 and "--limit leaves out app2, data1" in shown, shown
    assert not (tmp_path / "journal/lock.json").exists()


def test_options_that_were_left_blank_were_not_given(tmp_path: pathlib.Path) -> None:
    names = ["tier", "platform_restart", "rollout_policy", "maintenance_packages", "maintenance_reboot", "maintenance_hosts", "gate_target"]
    blank = dict.fromkeys(names, "")
    code, shown = run(tmp_path, "internal/options", {**blank, "awx_job_id": 1})
    assert code == 0, shown
    plays = yaml.safe_load((REPOSITORY / "playbooks/maintenance.yml").read_text(encoding="utf-8"))
    (maintenance,) = (play for play in plays if play["name"] == "See what the hosts wait for")
    texts = [maintenance["hosts"], maintenance["vars"]["host_maintain_packages"], maintenance["vars"]["host_maintain_reboot"]]
    assert [evaluate("host", text, **blank) for text in texts] == ["all", "none", "if_needed"]
    assert evaluate("host", texts[-1], maintenance_reboot=False) == "false"


@pytest.mark.parametrize(
    ("file", "name", "option", "values"),
    [
        # 0 does without, which an empty answer must not.
        ("playbooks/mongodb_finalize.yml", "finalize_burn_in", "mongodb_finalize_burn_in", {"": 604800, "0": 0, 0: 0, 60: 60}),
        ("roles/rollout/tasks/backed_up.yml", "backup_oldest", "backup_max_age", {"": 86400, 60: 60}),
    ],
)
def test_seconds_that_were_left_blank_are_the_default(file: str, name: str, option: str, values: dict[t.Any, int]) -> None:
    (text,) = {item["vars"][name] for item in yaml.safe_load((REPOSITORY / file).read_text(encoding="utf-8")) if name in item.get("vars", {})}
    assert {value: int(evaluate("host", text, **{option: value})) for value in values} == values


def test_a_restore_of_all_collections_has_the_graph_built_anew() -> None:
    text = "{{ lookup('novacorrente.platform._backups', 'restore', tiers=restore_tiers, only=restore_only) }}"
    given = {"": True, "platform.insights,platform.outbox": True, "platform.users": False}
    assert {only: "neo4j" in evaluate("host", text, restore_tiers=["mongodb"], restore_only=only)["after"] for only in given} == given


def test_the_gate_of_a_worker_is_asked_on_its_own_host(tmp_path: pathlib.Path) -> None:
    code, shown = run(tmp_path, "gate", {"tier": "worker", "gate_target": "app2", "gate_wait": False})
    assert code != 0, shown
    assert [host for host in ("data1", "app1", "app2") if f"fatal: [{host}]" in shown] == ["app2"], shown
