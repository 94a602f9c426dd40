#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: vault_file
short_description: Create a vault, or convert one to the other form
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - A vault that exists keeps its values, and gets no others. It loses its comments.
  - Runs on the controller, in Ansible's own process. C(playbooks/secrets.yml) uses it.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is written.
  idempotent:
    support: none
    description: Each run encrypts the same values again.
options:
  path:
    description: The vault.
    type: path
    required: true
  password_file:
    description: The file with the password that encrypts it.
    type: path
    required: true
  names:
    description: The secrets that get random values in a new vault.
    type: list
    elements: str
    default: []
  restored:
    description: Values for a new vault, by name. They take the place of random ones.
    type: dict
    default: {}
  singly:
    description: Whether each value is encrypted separately, and not the file as a whole.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Create the vault
  novacorrente.platform.vault_file:
    path: "{{ inventory_dir }}/group_vars/all/vault.yml"
    password_file: ~/.prod-vault-password
    names: "{{ query('novacorrente.platform.secret_names') }}"
  run_once: true
"""

RETURN = r"""
names:
  description: The secrets that the vault has.
  returned: success
  type: list
  elements: str
"""
