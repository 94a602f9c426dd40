# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: desired_state
short_description: Give a host the record of what should run, and observe the host
version_added: 0.6.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to the collection's playbooks, and may change.
  - It keeps the newer copy of the record, and begins or ends the holds of applications as that copy says.
  - It restarts the member of a singleton that becomes active or a standby.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: It only observes.
  idempotent:
    support: full
    description: An older or equal copy of the record changes nothing.
options:
  host:
    description: The host's name in the inventory.
    type: str
    required: true
  desired:
    description: The record, as the lock hosts have it.
    type: dict
    default: {}
  apps:
    description: Applications to observe beside those of the record.
    type: list
    elements: str
    default: []
  histories:
    description: Whether to return each member's own release sets.
    type: bool
    default: false
  closes:
    description: Whether the run begins the hold of an operation.
    type: bool
    default: false
  resumed:
    description: Applications whose hold ends even if the record does not know it.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Observe the host
  novacorrente.platform.desired_state:
    host: "{{ inventory_hostname }}"
  check_mode: true
"""

RETURN = r"""
desired:
  description: The host's copy of the record.
  returned: if it is newer than O(desired)
  type: dict
observed:
  description: The members and the holds.
  returned: success
  type: dict
kept_files:
  description: By application, the records of the files that it wrote outside its volumes.
  returned: success
  type: dict
histories:
  description: By application, the release sets of its member.
  returned: with O(histories)
  type: dict
"""

import functools
import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import (
    holds,
    observation,
    singletons,
    stored,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import Desired, as_json
from ansible_collections.novacorrente.platform.plugins.module_utils._host import disks
from ansible_collections.novacorrente.platform.plugins.module_utils._release import kept_files
from ansible_collections.novacorrente.platform.plugins.module_utils._release.engine import Engine
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import PROXY
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases


def restart(root: str, name: str) -> None:
    """Restarts an application's running containers, and ends the run of a job. Raises EngineError."""
    stopped = docker.run("stop", singletons.job_container(name))
    if stopped.code and "no such container" not in stopped.err.lower():
        raise docker.EngineError(f"docker stop failed: {stopped.err.strip()}")
    for each in Engine(Releases(root, name), False).containers():
        if each.state in ("running", "restarting") and each.service != PROXY:
            docker.output("restart", each.name)


def act(params: t.Mapping[str, t.Any], check: bool) -> dict[str, t.Any]:
    """Returns the module's result. Raises EngineError and OSError."""
    root, given = params["root"], params["desired"]
    found: dict[str, t.Any] = {"changed": False}
    if not check and given.get("generation"):
        stored.set_host_name(root, params["host"])
        stored.store(root, given)
    own = stored.read(root)
    if own.get("generation", 0) > given.get("generation", 0):
        found["desired"] = own
    desired = Desired.of(stored.newest(given, own))
    # A run that has lost the lock must not touch the holds of the next one.
    if not check and "desired" not in found:
        found["changed"] = holds.apply(root, desired, params["closes"], params["resumed"])
        found["changed"] |= singletons.apply(root, desired, params["host"], functools.partial(restart, root))
    seen = observation.observe(root, desired, params["apps"])
    if params["histories"]:
        found["histories"] = {name: observation.history_of(root, name) for name in seen.members}
    return {**found, "observed": as_json(seen), "kept_files": kept_files.listed(root)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "root": {"type": "path", "default": "/srv/platform"},
            "host": {"type": "str", "required": True},
            "desired": {"type": "dict", "default": {}},
            "apps": {"type": "list", "elements": "str", "default": []},
            "histories": {"type": "bool", "default": False},
            "closes": {"type": "bool", "default": False},
            "resumed": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    # The edge has to see its maintenance pages.
    os.umask(0o022)
    try:
        if not module.check_mode and module.params["desired"].get("generation"):
            disks.use_reserves(module.params["root"])
            Journal(module.params["root"]).claim()
        result = act(module.params, module.check_mode)
    except (docker.EngineError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
