#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the upgrades, restarts and reboots that a host waits for. With the state `done` it does all but the reboot.

Containers may stop meanwhile. What is due follows from the host's state, so the next run finishes a killed one. The
engine's packages are held at their version, except during this upgrade.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _host_work, short_description: Private, description: It may change.}"

import glob
import os
import shutil
import tempfile
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._host.maintenance import ENGINE_HOLD, PREFERENCES, Host


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["compared", "done", "rebooted"], "default": "compared"},
            "packages": {"type": "str", "choices": ["none", "unfinished", "docker", "all"], "default": "none"},
            "reboot": {"type": "str", "choices": ["true", "if_needed", "false"], "default": "if_needed"},
            "download": {"type": "bool", "default": False},
            "mongodb_version": {"type": "str", "default": ""},
            "controller": {"type": "str", "default": ""},
            "root": {"type": "path", "default": "/srv/platform"},
        },
        supports_check_mode=True,
    )
    journal = Journal(module.params["root"])
    if not module.check_mode:
        journal.claim()
    with tempfile.TemporaryDirectory() as preferences:
        for path in glob.glob(os.path.join(PREFERENCES, "*")):
            if os.path.basename(path) != ENGINE_HOLD and os.path.isfile(path):
                shutil.copy(path, preferences)
        host = Host(module, preferences)
        if not module.check_mode:
            host.refresh()
        before = due = host.due()
        host.check_kernel(due)
        if module.params["download"] and due["packages"] and not module.check_mode:
            host.download()
        works = module.params["state"] == "done" and bool(due["packages"] or due["engine"])
        if not module.check_mode and works:
            host.work()
            due = host.due()
            journal.note("maintained", packages=before["packages"], engine=before["engine"])
    module.exit_json(changed=works, due=due, time=time.time())


if __name__ == "__main__":
    main()
