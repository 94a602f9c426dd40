#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: state
short_description: Keep the controller's state on the hosts
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - The steps of the role C(tls) that keep an encrypted copy of the CA and the record of verified backups on hosts.
  - Runs on the controller, in Ansible's own process. V(fetch), V(store) and V(report) reach the host that the task is delegated to.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: The copies are loaded, and none is written.
  idempotent:
    support: full
    description: A copy is written only where it differs.
options:
  step:
    description:
      - V(begin) checks O(hosts) and O(source). V(fetch) reads one host's copy. V(load) takes the newest copy of a majority.
      - V(seal) encrypts the controller's files. V(store) writes them to one host. V(confirm) fails unless a majority has them.
      - V(report) copies a rollout's report and diagnostics to the host.
    type: str
    choices: [begin, fetch, load, seal, store, confirm, report]
    required: true
  hosts:
    description: The list of hosts that keep a copy.
    type: raw
    default: []
  host:
    description: The host that the task is delegated to.
    type: str
  source:
    description: An inventory file, all of whose hosts the run must have.
    type: str
    default: ""
  root:
    description: The platform's directory on O(host).
    type: str
    default: /srv/platform
  platform:
    description: The platform's name. A copy of another platform is refused.
    type: str
    default: ""
  passphrase:
    description: Encrypts and authenticates the copies.
    type: str
    default: ""
  inventory:
    description: The inventory's directory.
    type: path
  pki:
    description: The CA's directory on the controller.
    type: path
  verified_backup:
    description: The record of verified backups on the controller.
    type: path
  reports:
    description: The directory of a rollout's reports on the controller.
    type: path
  run:
    description: The name of that rollout.
    type: str
"""

EXAMPLES = r"""
- name: Read the copy of a host
  novacorrente.platform.state:
    step: fetch
    host: ops1
  delegate_to: ops1
"""

RETURN = r"""
due:
  description: The hosts whose copy has to be written.
  returned: for V(seal)
  type: list
  elements: str
answered:
  description: Whether the host answered.
  returned: for V(fetch)
  type: bool
"""
