#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one step of a major upgrade of PostgreSQL: `switch` on the primary, and the others on all members.

The image must have both versions. If it is killed during the switch, the members complete or undo that themselves.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _postgresql_upgrade, short_description: Private, description: It may change.}"

import os
import signal

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import fetch, gate, upgrade_checks, upgrade_databases
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import OPTION, ClusterError, cluster_of, wait_until
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.upgrade_switch import Switch, run_step
from ansible_collections.novacorrente.platform.plugins.module_utils._release.engine import Engine
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

SYNC_TIMEOUT = 60.0


class Upgrade:
    """Each step is a method, which returns its changes."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.params, self.cluster = module, module.params, cluster_of(module)
        self.name, self.version = self.params["member"], self.params["version"]
        if self.name not in self.cluster.members:
            raise ClusterError(f"member is {self.name!r}; accepted is one of {', '.join(self.cluster.members)}")
        self.releases = Releases(self.params["root"], "postgresql")
        self.container = self.server_container()
        self.member = upgrade_checks.Installation(**run_step(self.container, "describe", self.version))
        self.switched = self.member.running == self.version
        with self.cluster.server(self.name) as session:
            self.primary = not session.value("SELECT pg_is_in_recovery()")

    def has_image(self, release: str) -> bool:
        return self.params["image"] in self.releases.recorded(release).get("images", [])

    def server_container(self) -> str:
        for container in Engine(self.releases, self.module.check_mode).containers():
            steps = os.path.join(self.releases.path(container.release), "config", "upgrade_steps.py")
            if container.service == "server" and self.has_image(container.release) and os.path.exists(steps):
                return container.name
        raise ClusterError(f"The member does not run the current release of {self.params['image']}. Run site.yml first")

    def is_in_sync(self) -> bool:
        return len(gate.candidates(fetch.fetch(self.cluster))) == len(self.cluster.members) - 1

    def check(self) -> list[str]:
        if self.switched:
            return []
        names = upgrade_databases.names(self.cluster, self.name)
        databases = [upgrade_databases.describe(self.cluster, self.name, name) for name in names]
        tablespaces = upgrade_databases.tablespaces(self.cluster, self.name)
        problems = upgrade_checks.problems(self.version, self.member, databases, tablespaces)
        if problems:
            raise ClusterError(" ".join(problems))
        if self.primary and not self.module.check_mode:
            try:
                run_step(self.container, "prepare", self.version)
            finally:
                run_step(self.container, "conclude")
        return []

    def switch(self) -> list[str]:
        if self.switched or not self.primary:
            return []
        if not wait_until(self.is_in_sync, SYNC_TIMEOUT, 2):
            raise ClusterError("Nothing was changed: not all replicas are in sync")
        # The poolers have to be resumed, even if the controller is gone.
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        switch = Switch(self.cluster, self.name, self.container, os.path.join(self.releases.base, "data", "server"))
        switch.run(self.version, self.params["pause_timeout"], self.params["timeout"])
        parts = ", ".join(f"{part} at {seconds} s" for part, seconds in switch.seconds.items())
        return [f"PostgreSQL {self.member.running} -> {self.version}: queries waited {switch.seconds['resumed']} s ({parts})"]

    def update(self) -> list[str]:
        if not self.switched:
            raise ClusterError(f"The member still runs PostgreSQL {self.member.running}. Run the upgrade again")
        if not self.member.unfinished:
            return []
        # rollback.yml must not return to an image that cannot open the data.
        self.releases.set_known_good([entry for entry in self.releases.known_good() if self.has_image(entry["release"])])
        changes = []
        for name in upgrade_databases.names(self.cluster, self.name) if self.primary else ():
            changes += upgrade_databases.update(self.cluster, self.name, name)
        return changes

    def clean(self) -> list[str]:
        run_step(self.container, "conclude")
        return [f"{self.name}: old data directory removed"] if self.member.unfinished else []


def main() -> None:
    steps = {"check": Upgrade.check, "switch": Upgrade.switch, "update": Upgrade.update, "clean": Upgrade.clean}
    module = MaskingModule(
        argument_spec={
            "cluster": OPTION,
            "step": {"type": "str", "choices": list(steps), "required": True},
            "member": {"type": "str", "required": True},
            "version": {"type": "int", "required": True},
            "image": {"type": "str", "required": True},
            "root": {"type": "path", "default": "/srv/platform"},
            "pause_timeout": {"type": "float", "default": 5},
            "timeout": {"type": "int", "default": 25},
        },
        supports_check_mode=True,
    )
    if module.params["timeout"] < 1:
        module.fail_json(msg=f"timeout is {module.params['timeout']}; accepted is at least 1.")
    try:
        if not module.check_mode:
            Journal(module.params["root"]).claim()
        upgrade = Upgrade(module)
        changes = steps["check" if module.check_mode else module.params["step"]](upgrade)
    except (ClusterError, TreeError, OSError) as exc:
        module.fail_json(msg=f"{str(exc).rstrip('.')}.")
    facts = {"running": upgrade.member.running, "unfinished": upgrade.member.unfinished, "primary": upgrade.primary}
    module.exit_json(changed=bool(changes), changes=changes, **facts)


if __name__ == "__main__":
    main()
