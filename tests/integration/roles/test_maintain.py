# SPDX-License-Identifier: GPL-3.0-or-later
"""The work of a host, as ansible-playbook runs it, with modules that only say what they would find."""

from __future__ import annotations

import json
import pathlib
import re

import yaml
from plays import HERE, NOWHERE, REPOSITORY, own_lookup, run_playbook, write_files

MODULE = """#!/usr/bin/python3
# WANT_JSON
import json, sys
with open(sys.argv[1]) as stream:
    given = json.load(stream)
# The reboot has helped the second host only.
waits = given.get("state") == "done" or (given.get("state"), given.get("root")) == ("rebooted", "/one")
print(json.dumps({"rebooted": True, "controller": given.get("controller"), "due": {"reboot": ["kernel 1 runs, 2 is installed"] if waits else []}}))
"""


def test_a_reboot_that_does_not_help_is_told_and_not_repeated(tmp_path: pathlib.Path) -> None:
    text = (REPOSITORY / "roles/host/tasks/maintain.yml").read_text(encoding="utf-8")
    text = re.sub(r"(novacorrente\.platform\._host_work|ansible\.builtin\.reboot):", "called:", text)
    hosts = {name: {**HERE, "platform_root": f"/{name}"} for name in ("one", "two")}
    variables = {"host_maintain_packages": "none", "host_maintain_reboot": "if_needed", "host_reboot_seconds": 1}
    tasks = [
        {"ansible.builtin.include_tasks": "maintain.yml"},
        {"ansible.builtin.debug": {"msg": "<{{ host_maintained.controller }}> {{ host_waits | default('') }}"}},
    ]
    play = {"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks}
    write_files(tmp_path, {"library/called.py": MODULE, "maintain.yml": text, "hosts.json": {"all": {"hosts": hosts}}, "play.json": [play]})
    _code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    # A problem is told at the end, and the other hosts have their work.
    assert len(re.findall(r"failed=0", shown)) == 2, shown
    assert re.findall(r"(\w+) has restarted and still waits for a reboot: kernel 1 runs, 2 is installed\.", shown) == ["one"], shown
    places = (pathlib.Path("/etc/machine-id"), pathlib.Path("/proc/sys/kernel/random/boot_id"))
    identity = ",".join(place.read_text("ascii").strip() for place in places) if all(place.exists() for place in places) else ""
    assert f"<{identity}>" in shown, shown


def test_where_a_host_cannot_tell_what_it_waits_for_nothing_is_begun_and_the_run_comes_to_its_end(tmp_path: pathlib.Path) -> None:
    text = (REPOSITORY / "playbooks/maintenance.yml").read_text(encoding="utf-8").replace("novacorrente.platform._host_work", "called")
    plays = {play["name"]: play for play in yaml.safe_load(text) if "hosts" in play}
    see, put = (plays[name] for name in ("See what the hosts wait for", "Put the hosts in order"))
    plan = {"refused": [], "left": [], "tiers": {}}
    advance = {"do": "advance", "sequence": "maintenance", "invocation": {}}
    conduct = {"novacorrente.platform._rollout_run": advance, "run_once": True}
    maintain = {"hosts": "all", "gather_facts": False, "vars": see["vars"], "tasks": [conduct]}
    told = {"msg": "<{{ lookup('own').problems | sort }}> {{ lookup('own').handed }} turns"}
    end = {"hosts": "all", "gather_facts": False, "tasks": [{"ansible.builtin.debug": told}]}
    hosts = {"data1": HERE, "data2": NOWHERE, "data3": {**HERE, "host_due": {"due": {"reboot": ["a new kernel"]}}}}
    files = {
        "library/called.py": '#!/usr/bin/python3\n# WANT_JSON\nprint(\'{"failed": true, "msg": "apt-get update ended with 100"}\')\n',
        "hosts.json": {"all": {"vars": {"rollout": {"run": "r", "plan": plan}}, "hosts": hosts}},
        "vars/mongodb_kernel.yml": (REPOSITORY / "playbooks/vars/mongodb_kernel.yml").read_text(encoding="utf-8"),
        "play.json": [{**see, "hosts": "data1,data2"}, put, maintain, end],
        **own_lookup("dict(problems=inputs.run.problems(), handed=len(inputs.run.record.place.handed))"),
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0, shown
    assert re.search(r"<\['data1: apt-get update ended with 100', 'data2: .*> 0 turns", shown), shown


def test_package_lists_are_fetched_where_there_are_none_in_a_dry_run_too(tmp_path: pathlib.Path) -> None:
    text = (REPOSITORY / "roles/host/tasks/sources.yml").read_text(encoding="utf-8")
    tasks = [task for task in yaml.safe_load(text) if "apt-get" in json.dumps(task)]
    hosts = {name: {**HERE, "lists": f"{tmp_path}/{name}"} for name in ("fresh", "used")}
    program = f'#!/bin/sh\necho "$*" >> {tmp_path}/calls\n'
    play = json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]).replace("/var/lib/apt/lists", "{{ lists }}")
    files = {"bin/apt-get": program, "used/mirror_main_binary-amd64_Packages": "", "hosts.json": {"all": {"hosts": hosts}}, "play.json": play}
    write_files(tmp_path, files)
    for words in ([], ["--check"]):
        code, shown = run_playbook(tmp_path, tmp_path / "play.json", *words)
        assert code == 0 and len(re.findall(r"changed=0", shown)) == 2, shown
    assert (tmp_path / "calls").read_text(encoding="utf-8") == "update\n" * 2
