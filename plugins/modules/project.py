#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: project
short_description: Write a project that uses the platform
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Writes an inventory, its secrets, C(ansible.cfg), playbooks and workflows, and locks the images of a new inventory. No file is ever replaced.
  - Runs on the controller, in Ansible's own process. The role C(init) uses it.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is written or built.
  idempotent:
    support: full
    description: Files that exist are left alone.
options:
  directory:
    description: The project's directory. It is created where it is missing.
    type: path
    required: true
  answers:
    description: The options of the role C(init), without the prefix C(init_).
    type: dict
    required: true
  lock_images:
    description: Whether the images of a new inventory are resolved and built.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Write the project
  novacorrente.platform.project:
    directory: shop
    answers: "{{ answers }}"
"""

RETURN = r"""
written:
  description: The files that were created.
  returned: success
  type: list
  elements: str
kept:
  description: The files that were there with other content.
  returned: success
  type: list
  elements: str
notes:
  description: What the user should know or do next, a line each.
  returned: success
  type: list
  elements: str
inventory:
  description: The inventory's directory, relative to the project.
  returned: success
  type: str
password_file:
  description: The file with the vault's password. Empty with SOPS.
  returned: success
  type: str
locked:
  description: Whether the inventory has a lock file.
  returned: success
  type: bool
"""
