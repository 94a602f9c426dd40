#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: secret_rotation
short_description: Take a change of secrets one step on
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Writes the next step's values into the inventory's file of secrets, and returns them. That file records the step, so that a rotation can be resumed.
  - Runs on the controller, in Ansible's own process. C(playbooks/rotate_secrets.yml) uses it. The result has secrets, so the task needs C(no_log).
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: none
    description: A step depends on the run before it.
  idempotent:
    support: full
    description: V(begin) resumes a rotation that is not finished. After V(end) it starts another.
options:
  step:
    description: V(begin) starts or resumes a rotation, V(next) follows a run of C(site.yml), and V(end) follows the last one.
    type: str
    choices: [begin, next, end]
    required: true
  inventory:
    description: The inventory's directory.
    type: path
    required: true
  pki:
    description: The CA's directory, whose keys are encrypted again for a new C(platform_ca_passphrase).
    type: path
  names:
    description: The secrets to change, as a list or a text with commas.
    type: raw
    default: []
  accepted:
    description: The secrets that the platform generates.
    type: list
    elements: str
    default: []
  members_changed:
    description: Whether the last run has changed members. Old logins are not removed in such a run.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Begin the rotation
  novacorrente.platform.secret_rotation:
    step: begin
    inventory: "{{ inventory_dir }}"
    names: [redis_admin_password]
    accepted: "{{ query('novacorrente.platform.secret_names') }}"
  no_log: true
"""

RETURN = r"""
variables:
  description: The variables for the next run of C(site.yml).
  returned: success
  type: dict
names:
  description: The secrets that are being changed.
  returned: success
  type: list
  elements: str
file:
  description: The file of secrets.
  returned: success
  type: str
"""
