# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks that tests run, with hosts that are this machine.

A test has a directory for its inventory, hosts.json, and for all that its run writes. Ansible finds the directories library and
roles beside a playbook, and programs in bin come before those of the machine.
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import typing as t

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
# The connection of a host that is this machine, and of one where nothing answers.
LOCAL: dict[str, t.Any] = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
CLOSED: dict[str, t.Any] = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1}
# For an inventory of a few lines, which has no CA to keep on its hosts, and no SSH server for a tunnel.
BARE: dict[str, t.Any] = {"platform_state_hosts": [], "platform_ssh_tunnel": False}
HERE, NOWHERE = {**LOCAL, **BARE}, {**CLOSED, **BARE}
# The file of a host whose members a test writes by hand. Without it, the host has an earlier format.
MARKED = {"journal/format.json": {"format": 7}}
PASSWORD = "a password of thirty characters"

# Ansible's main process imports each callback beside a playbook, and its workers inherit what that has changed.
PHASES = """
from ansible.plugins.callback import CallbackBase as CallbackModule
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import sequences
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.sequences import *

known = sequences.phases_of
sequences.phases_of = lambda name, site, engine: ({phases}) if name == "own" else known(name, site, engine)
{more}
"""
LOOKUP = """
from ansible.plugins.lookup import LookupBase
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.inputs import Inputs

class LookupModule(LookupBase):
    def run(self, terms, variables):
        inputs = Inputs(variables, self._templar)
        return [{answer}]
"""


def sequence(name: str, **variables: t.Any) -> dict[str, t.Any]:
    """The play that goes on with a sequence of the engine."""
    given = {"rollout_sequence": name, "rollout_goes_on": True, **variables}
    return {"import_playbook": str(REPOSITORY / "playbooks/internal/run.yml"), "vars": given}


def own_sequence(phases: str, more: str = "") -> dict[str, str]:
    """The files that define the sequence "own". `phases` is an expression as in _driver/sequences.py."""
    return {"callback_plugins/own_sequence.py": PHASES.format(phases=phases, more=more)}


def own_lookup(answer: str) -> dict[str, str]:
    """The files that define the lookup "own". `answer` is an expression of `inputs`, which the engine reads."""
    return {"lookup_plugins/own.py": LOOKUP.format(answer=answer)}


def write_files(home: pathlib.Path, files: t.Mapping[str, t.Any]) -> None:
    """Text as it is, anything else as JSON, which Ansible reads as YAML."""
    for name, content in files.items():
        file = home / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(content if isinstance(content, str) else json.dumps(content), encoding="utf-8")
        if file.parent.name == "bin":
            file.chmod(0o755)


def start_playbook(home: pathlib.Path, *words: str | pathlib.Path, **more: str) -> subprocess.Popen[str]:
    """`words` are those of ansible-playbook, from the repository's root. All that is shown comes by the process's `stdout`."""
    write_files(home, {"password": PASSWORD})
    environment = {
        **os.environ,
        "PATH": f"{home}/bin:{os.environ['PATH']}",
        "ANSIBLE_INVENTORY": f"{home}/hosts.json",
        "ANSIBLE_NOCOLOR": "1",
        # Messages stay on one line.
        "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        "PLATFORM_PROGRESS_PATH": f"{home}/progress",
        "PLATFORM_TEST_HELD": f"{home}/held",
        "PLATFORM_VAULT_PASSWORD_FILE": f"{home}/password",
        **more,
    }
    command = [pathlib.Path(sys.executable).with_name("ansible-playbook"), *words]
    # A group of its own, which can be killed as a whole.
    return subprocess.Popen(command, cwd=REPOSITORY, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True)


def run_playbook(home: pathlib.Path, *words: str | pathlib.Path) -> tuple[int, str]:
    """The exit code, and all that was shown."""
    with start_playbook(home, *words) as process:
        try:
            shown, _nothing = process.communicate(timeout=300)
        finally:
            process.kill()
    return process.returncode, shown
