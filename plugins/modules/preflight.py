#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: preflight
short_description: Tell what only the host knows, before anything is changed on it
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads operating system, architecture, Python, init system, kernel features, other firewalls, another Docker, addresses, free disk space and
    inodes, memory, the processes behind the ports that the host's tiers need, and the clock, in one execution.
  - Whatever it finds is returned as data in the form of M(novacorrente.platform.validate); the task itself never fails. A host that cannot be
    reached, has no Python or does not let its user become root is a finding too.
  - A port that a container of the platform holds is not taken. The engine is asked over its socket whose container it is.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Never changes anything. Looks for C(python3-apt), too, which a dry run of M(ansible.builtin.apt) needs.
  idempotent:
    support: full
    description: Never changes anything.
options:
  address:
    description: Address that the host must have on one of its interfaces.
    type: str
  ports:
    description: TCP ports that the host's tiers take.
    type: list
    elements: dict
    default: []
    suboptions:
      port:
        description: The number.
        type: int
        required: true
      processes:
        description: Names of the tier's processes outside containers, which may hold the port.
        type: list
        elements: str
        version_added: 0.3.0
      units:
        description: Full names of the tier's systemd units, or patterns of them. Their processes may hold the port.
        type: list
        elements: str
        version_added: 0.4.0
      tier:
        description: The tier that needs it.
        type: str
        required: true
      purpose:
        description: What it is for.
        type: str
        default: service
      variable:
        description: The variable that sets it, if there is one.
        type: str
        default: ""
  mongodb_version:
    description: MongoDB's series or version, which has to start on the kernel if O(tiers) has V(mongodb).
    type: str
    default: "8.0"
    version_added: 0.5.0
  stoppable:
    description: Tiers that must not run here unless O(tiers) names them. By default the stateless tiers of this collection, Redis and Neo4j.
    type: list
    elements: str
    version_added: 0.3.0
  tiers:
    description: Tiers that the host belongs to. Another one that runs here is a finding, except for an application. Not looked at where it is not given.
    type: list
    elements: str
  root:
    description: Directory under which all tiers are stored, and the journal that tells what a rollout left open.
    type: path
    default: /srv/platform
  directories:
    description: Directories whose file systems must have room. They need not exist. Unless the list is empty, those that a running Docker uses are added.
    type: list
    elements: path
    default: [/srv/platform, /var/lib/docker]
  min_disk_gib:
    description: Free space in GiB that must be left on each of these file systems.
    type: float
    default: 5
  min_inodes:
    description: Free inodes that must be left on each of these file systems.
    type: int
    default: 100000
  min_memory_mib:
    description: Memory that the host must have, in MiB. V(0) accepts any.
    type: int
    default: 0
  memory_limits:
    description: What O(min_memory_mib) is made of, in MiB by variable, for the message.
    type: dict
    default: {}
  recorded_cpus:
    description: Processors that the inventory records for the host. Another number gives a warning. V(0) accepts any.
    type: int
    default: 0
  recorded_memory_mib:
    description: Memory in MiB that the inventory records for the host. A difference of more than 5 % gives a warning. V(0) accepts any.
    type: int
    default: 0
  clock_tolerance:
    description: Seconds by which the host's clock may be off the controller's, beyond the time that the call took.
    type: float
    default: 5
  connection:
    description: How the host is reached (C(ansible_host), C(ansible_user), C(ansible_port)), for the message when it cannot be.
    type: dict
    default: {}
  from_inventory:
    description: Take the other options from the result of M(novacorrente.platform.validate), registered as C(validate_checked).
    type: bool
    default: false
    version_added: 0.3.0
  drift:
    description: Whether the host's files, services and releases are compared with what the last run has recorded.
    type: bool
    default: true
    version_added: 0.3.0
  engine:
    description: Whose packages of Docker the platform uses.
    type: str
    default: distribution
    version_added: 0.3.0
  planned:
    description: Set with O(from_inventory). The settings that are compared with the host's own Docker and packages.
    type: dict
    default: {}
    version_added: 0.4.0
  closed_ports:
    description: For an edge host, the ports of O(address) that the inventory does not open to everybody.
    type: list
    elements: int
    version_added: 0.5.0
  supported:
    description: Operating systems that are accepted.
    type: list
    elements: dict
    default:
      - {id: debian, version: "12"}
      - {id: debian, version: "13"}
    suboptions:
      id:
        description: C(ID) of C(/etc/os-release).
        type: str
        required: true
      version:
        description: C(VERSION_ID) of C(/etc/os-release).
        type: str
        required: true
notes:
  - Needs C(become), to see which process holds a port.
seealso:
  - module: novacorrente.platform.validate
"""

EXAMPLES = r"""
- name: Ask the host
  novacorrente.platform.preflight:
    address: 192.0.2.31
    ports:
      - port: 9000
        tier: minio
        purpose: S3
        variable: minio_port
    min_disk_gib: 20
    min_memory_mib: 4096
  become: true
  register: asked

- name: Show what is wrong
  ansible.builtin.debug:
    msg: "{{ asked.findings | map(attribute='message') }}"
"""

RETURN = r"""
findings:
  description: What is wrong, in the form of RV(novacorrente.platform.validate#module:findings).
  returned: always
  type: list
  elements: dict
  sample:
    - code: PORT_TAKEN
      level: error
      message: Port 9000, which minio needs (S3), is held by nginx (process 812, unit nginx.service) on 0.0.0.0.
      variable: minio_port
      value: "9000"
      accepted: a port that no other process listens on
      fix: Stop and disable nginx.service (systemctl disable --now nginx.service), or move it to another port.
trees:
  description: For each tree of M(novacorrente.platform.files), the digest of its arguments. Empty for one that was changed on the host.
  returned: where the host answered
  type: dict
  version_added: 0.3.0
unchanged:
  description: The parts of the host that are as M(novacorrente.platform.converged) has recorded them.
  returned: where the host answered
  type: dict
  version_added: 0.3.0
preflight:
  description: Facts that were read.
  returned: where the host answered
  type: dict
  contains:
    os:
      description: Operating system.
      type: dict
      sample: {id: debian, name: Debian GNU/Linux 13 (trixie), version: "13"}
    architecture:
      description: Processor architecture.
      type: str
      sample: x86_64
    kernel:
      description: Release of the kernel.
      type: str
      sample: 6.12.0
    kernel_features:
      description: Whether C(overlay) and C(nf_tables) are there.
      type: dict
      sample: {nf_tables: true, overlay: true}
    python:
      description: Version of Python.
      type: str
      sample: 3.13.5
    init:
      description: Name of process 1.
      type: str
      sample: systemd
    memory_mib:
      description: Memory in MiB.
      type: int
      sample: 7953
    memory_available_mib:
      description: Memory in MiB that could be used now.
      type: int
      sample: 6120
    addresses:
      description: The host's addresses.
      type: list
      elements: str
      sample: [127.0.0.1, 192.0.2.31]
    disks:
      description: Room on the file systems asked for.
      type: list
      elements: dict
      sample: [{free_gib: 61.2, free_inodes: 4127000, mount: /, path: /srv/platform}]
    ports:
      description: Ports asked for that somebody listens on, and who.
      type: list
      elements: dict
      sample: [{address: 0.0.0.0, holder: "minio (process 4711, container 9d3f4a8b1c2e)", port: 9000}]
applications:
  description:
    - C(apps) has the record of each application on the host, and C(former) the data that no application has any more.
    - C(held) names the applications that wait for a restore, and C(closed) those whose maintenance page is on for it.
    - C(tiers) names the other tiers that have a release on the host.
  returned: where the host answered
  type: dict
edge:
  description:
    - C(open_ports) are those of O(closed_ports) that the firewall opens to everybody now.
    - C(virtual_address) is the one that keepalived is configured with. C(balanced) is true behind a load balancer.
  returned: with O(closed_ports)
  type: dict
  version_added: 0.5.0
is_root_login:
  description: Whether the SSH login is root, which M(novacorrente.platform.validate) refuses.
  returned: with O(from_inventory), unless Ansible names another user
  type: bool
  version_added: 0.6.0
apt_is_ready:
  description: Whether the host is new, has package lists, and has no installation to finish.
  returned: where the host answered
  type: bool
  version_added: 0.5.0
former_address:
  description: The address with which the host was last configured, if it has O(address) in its place. Otherwise empty.
  returned: where the host answered
  type: str
left_open:
  description: Names of temporary changes that hold on the host; M(novacorrente.platform.journal) undoes them.
  returned: where the host answered
  type: list
  elements: str
  sample: []
time:
  description: The host's clock in seconds since 1970, read while the module ran.
  returned: where the host answered
  type: float
  sample: 1795334400.5
"""

import contextlib
import glob
import os
import time
import traceback
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._host import (
    address,
    applications,
    edge_addresses,
    existing,
    takeover,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import check_root
from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import FACT, Converged, own_fact
from ansible_collections.novacorrente.platform.plugins.module_utils._host.packages import is_apt_ready
from ansible_collections.novacorrente.platform.plugins.module_utils._host.preflight import Wanted, poll


def drift(module: AnsibleModule) -> dict[str, t.Any]:
    """Records that cannot be read only mean that the run checks everything itself."""
    if module.params["drift"]:
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            converged = Converged(module, module.params["root"])
            return {"trees": converged.trees, "unchanged": converged.unchanged()}
    return {"trees": {}, "unchanged": {}}


def root_findings(root: str) -> list[dict[str, t.Any]]:
    """The host's fact still looks below the root of the last run."""
    has_members = glob.glob(os.path.join(glob.escape(root), "*", "current"))
    return [] if has_members else check_root(root, own_fact().get("tiers", ()))


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str"},
            "ports": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "port": {"type": "int", "required": True},
                    "tier": {"type": "str", "required": True},
                    "processes": {"type": "list", "elements": "str"},
                    "units": {"type": "list", "elements": "str"},
                    "purpose": {"type": "str", "default": "service"},
                    "variable": {"type": "str", "default": ""},
                },
            },
            "tiers": {"type": "list", "elements": "str"},
            "mongodb_version": {"type": "str", "default": "8.0"},
            "stoppable": {"type": "list", "elements": "str"},
            "root": {"type": "path", "default": "/srv/platform"},
            "directories": {"type": "list", "elements": "path", "default": ["/srv/platform", "/var/lib/docker"]},
            "min_disk_gib": {"type": "float", "default": 5},
            "min_inodes": {"type": "int", "default": 100000},
            "min_memory_mib": {"type": "int", "default": 0},
            "memory_limits": {"type": "dict", "default": {}},
            "recorded_cpus": {"type": "int", "default": 0},
            "recorded_memory_mib": {"type": "int", "default": 0},
            "clock_tolerance": {"type": "float", "default": 5},
            "connection": {"type": "dict", "default": {}},
            "from_inventory": {"type": "bool", "default": False},
            "drift": {"type": "bool", "default": True},
            "engine": {"type": "str", "default": "distribution"},
            "planned": {"type": "dict", "default": {}},
            "closed_ports": {"type": "list", "elements": "int"},
            "supported": {
                "type": "list",
                "elements": "dict",
                "default": [{"id": "debian", "version": "12"}, {"id": "debian", "version": "13"}],
                "options": {"id": {"type": "str", "required": True}, "version": {"type": "str", "required": True}},
            },
        },
        supports_check_mode=True,
    )
    params = module.params
    wanted = Wanted(
        address=params["address"],
        ports=params["ports"],
        directories=params["directories"],
        minimum_disk_gib=params["min_disk_gib"],
        minimum_inodes=params["min_inodes"],
        memory_mib=params["min_memory_mib"],
        memory_limits=params["memory_limits"],
        recorded_cpus=params["recorded_cpus"],
        recorded_memory_mib=params["recorded_memory_mib"],
        supported=params["supported"],
        tiers=params["tiers"],
        mongodb_version=params["mongodb_version"],
        stoppable=params["stoppable"],
        dry_run=module.check_mode,
    )
    try:
        findings, facts = poll(wanted)
        planned = takeover.Planned(**params["planned"])
        findings += takeover.check(existing.read(params["root"]), planned, params["engine"], params["tiers"] or ())
        left_open = [record["name"] for record in Journal(params["root"]).open()]
        found: dict[str, t.Any] = {"preflight": facts, "left_open": left_open}
        found["applications"] = applications.report(params["root"])
        found["apt_is_ready"] = not os.path.exists(FACT) and is_apt_ready()
        found["former_address"] = address.lost(address.recorded(), params["address"], facts["addresses"])
        if params["closed_ports"] is not None:
            found["edge"] = edge_addresses.report(params["root"], params["address"], params["closed_ports"])
        findings += root_findings(params["root"]) if params["address"] else []
    except Exception as error:  # a host that cannot be read is a finding, made by the action
        module.fail_json(msg=f"The host could not be read: {error}", exception=traceback.format_exc())
    module.exit_json(changed=False, findings=findings, **found, **drift(module), time=time.time())


if __name__ == "__main__":
    main()
