#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: lab_hosts
short_description: Create, start or remove the hosts of a lab
version_added: 0.5.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Each host is a container with systemd, at a fixed address in the lab's own network. The role C(lab) uses this.
  - A host that is as described is kept, and started if it is stopped. Any other is recreated, without its data.
  - Waits until SSH runs on every host. Runs on the controller, in Ansible's own process.
requirements:
  - docker
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Says which hosts would be removed, created and started.
  idempotent:
    support: full
    description: Hosts that are as described are left alone.
options:
  state:
    description: V(absent) removes all hosts of the lab with their data, and its network.
    type: str
    choices: [present, absent]
    default: present
  engine:
    description: Address of the Docker engine, as in E(DOCKER_HOST).
    type: str
    required: true
  name:
    description: Name of the network, and what container names begin with.
    type: str
    required: true
  hosts:
    description: Host names, and the last number of each address in O(subnet).
    type: dict
    default: {}
  add_only:
    description: Leave the hosts alone that are not in O(hosts), instead of removing them.
    type: bool
    default: false
  image:
    description: Image of the hosts. Required with O(state=present).
    type: str
  subnet:
    description: A /24 network that this machine does not use. Required with O(state=present).
    type: str
  bridge:
    description: Name of the network's interface on this machine. Required with O(state=present).
    type: str
  checkout:
    description: The directory that has the lab's secrets. Required with O(state=present).
    type: str
  identity:
    description: A text that changes with the lab's secrets. Required with O(state=present).
    type: str
  authorized_key:
    description: The public SSH key that may log in. Required with O(state=present).
    type: str
  boot_timeout:
    description: Seconds until SSH must run on a host.
    type: int
    default: 120
"""

EXAMPLES = r"""
- name: Remove the lab
  novacorrente.platform.lab_hosts:
    state: absent
    engine: "{{ lookup('ansible.builtin.env', 'DOCKER_HOST') }}"
    name: novacorrente-lab
"""

RETURN = r"""
removed:
  description: Names of the containers that were removed.
  returned: success
  type: list
  elements: str
created:
  description: Names of the hosts that were created.
  returned: success
  type: list
  elements: str
started:
  description: Names of the hosts that were stopped, and have been started.
  returned: success
  type: list
  elements: str
host_keys:
  description: The public SSH key of each host. Empty in check mode.
  returned: success
  type: dict
"""
