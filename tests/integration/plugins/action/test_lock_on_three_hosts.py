# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks on the two sides of a split network. The hosts are this machine, and a closed port stands for the split."""

import json
import os
import signal
import time

from plays import HERE, NOWHERE, run_playbook, start_playbook, write_files

HOSTS = ("one", "two", "three")
CHANGE = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.wait_for: {path: "{{ go }}"}
      run_once: true
    - ansible.builtin.file: {path: "{{ inventory_dir }}/changed", state: touch}
      run_once: true
"""


def side(home, name, reaches):
    """The directory of a controller."""
    hosts = {host: {"platform_root": f"{home}/{host}", **(HERE if host in reaches else NOWHERE)} for host in HOSTS}
    inventory = {"all": {"vars": {"go": f"{home}/go"}, "hosts": hosts}}
    write_files(home / name, {"hosts.json": inventory, "change.yml": CHANGE})
    return home / name


def words(controller, reaches):
    return "playbooks/internal/open.yml", controller / "change.yml", f"--limit={','.join(reaches)}"


def holders(home):
    files = [home / host / "journal/lock.json" for host in HOSTS]
    return [json.loads(file.read_text())["run"] if file.exists() else "" for file in files]


def test_only_the_side_with_the_majority_changes_something(tmp_path):
    (tmp_path / "go").touch()
    code, shown = run_playbook(ana := side(tmp_path, "ana", HOSTS[:1]), *words(ana, HOSTS[:1]))
    assert code and "needs 2 of the hosts one, three, two" in shown, shown
    assert not (ana / "changed").exists() and holders(tmp_path) == ["", "", ""]
    code, shown = run_playbook(ben := side(tmp_path, "ben", HOSTS[1:]), *words(ben, HOSTS[1:]))
    assert not code and (ben / "changed").exists(), shown
    assert holders(tmp_path)[1] == holders(tmp_path)[2] != ""


def test_a_playbook_that_loses_the_majority_is_stopped_in_the_middle_of_a_task(tmp_path):
    ana = side(tmp_path, "ana", HOSTS)
    playbook = start_playbook(ana, *words(ana, HOSTS), "-e", "lock_heartbeat=0.3")
    try:
        deadline = time.monotonic() + 60
        # The mark is the last file that the opening writes. An earlier write would make the directory again.
        while not all((tmp_path / host / "journal/format.json").exists() for host in HOSTS):
            assert time.monotonic() < deadline and playbook.poll() is None, playbook.communicate()[0]
            time.sleep(0.1)
        # A host without the lock's directory gives no answer about the lock.
        for host in HOSTS[1:]:
            (tmp_path / host).rename(tmp_path / f"{host}-away")
        shown = playbook.communicate(timeout=60)[0]
    finally:
        if playbook.poll() is None:
            os.killpg(playbook.pid, signal.SIGKILL)
    assert playbook.returncode and "has not reached a majority of the lock hosts" in shown, shown
    assert not (ana / "changed").exists()
