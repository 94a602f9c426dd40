# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/prometheus.yml as ansible-playbook runs it, with hosts that are all this machine, and a role that only says what it was told."""

from __future__ import annotations

import json
import pathlib
import typing as t

import pytest
from plays import HERE, REPOSITORY, own_lookup, run_playbook, write_files


@pytest.mark.parametrize("measured", [True, False])
def test_an_exporter_that_cannot_be_had_is_told_of_and_costs_no_host(tmp_path: pathlib.Path, measured: bool) -> None:
    service = (REPOSITORY / "playbooks/internal/tasks/service.yml").read_text(encoding="utf-8")
    service = service.replace("novacorrente.platform.{{ service }}", str(tmp_path / "roles/stand_in"))
    groups: dict[str, t.Any] = {"redis": {"hosts": {"app1": {}, "app2": {}}}, "ops": {"hosts": {"ops1": {}}}}
    if measured:
        groups["prometheus"] = groups["ops"]
    told = {"ansible.builtin.copy": {"content": "", "dest": f"{tmp_path}/{{{{ tier }}}} on {{{{ inventory_hostname }}}}"}}
    refused = {"ansible.builtin.fail": {"msg": "no package"}, "when": "inventory_hostname == 'app2'"}
    recorded = "{{ lookup('own') | to_json }}"
    problems = {
        "ansible.builtin.copy": {
            "content": recorded,
            "dest": f"{tmp_path}/{{{{ inventory_hostname }}}}.json",
        }
    }
    plays = [
        {"import_playbook": "prometheus.yml", "vars": {"service_told_later": True}},
        {"hosts": "all", "gather_facts": False, "tasks": [problems]},
    ]
    files = {
        "hosts.json": {"all": {"vars": HERE, "children": groups}},
        "play.json": plays,
        **own_lookup("inputs.run.problems()"),
        "internal/begin.yml": [{"import_playbook": str(REPOSITORY / "playbooks/internal/begin.yml")}],
        "prometheus.yml": (REPOSITORY / "playbooks/prometheus.yml").read_text(encoding="utf-8"),
        "internal/provide.yml": (REPOSITORY / "playbooks/internal/provide.yml").read_text(encoding="utf-8"),
        "internal/tasks/service.yml": service,
        "roles/stand_in/tasks/main.yml": [told],
        "roles/stand_in/tasks/exporter.yml": [refused, told],
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0, shown
    expected = ["exporter on app1", "exporter on ops1", "prometheus on ops1"] if measured else []
    assert sorted(path.name for path in tmp_path.glob("* on *")) == expected
    found = {host: json.loads((tmp_path / f"{host}.json").read_text(encoding="utf-8")) for host in ("app1", "app2", "ops1")}
    assert found == dict.fromkeys(found, ["exporter on app2: no package"] if measured else [])
