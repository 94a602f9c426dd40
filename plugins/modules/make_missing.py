#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: make_missing
short_description: Find what an inventory lacks, and create its missing secrets
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - C(playbooks/site.yml) uses it if C(platform_make_missing) is true. It runs in Ansible's own process.
  - It never replaces a secret, and returns no value of one.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: The hosts are asked, and nothing is written.
  idempotent:
    support: full
    description: A secret that the inventory defines is not missing.
options:
  step:
    description:
      - V(find) looks for missing secrets and outdated images, and fails if this run could not store them.
      - V(ask) reads what is deployed on the host to which the task is delegated.
      - V(secrets) adds the secrets to C(group_vars/all/vault.yml), unless a host may depend on earlier values.
    type: str
    choices: [find, ask, secrets]
    required: true
"""

EXAMPLES = r"""
- name: Find the missing secrets and images
  novacorrente.platform.make_missing:
    step: find
  run_once: true
"""

RETURN = r"""
secrets:
  description: The names of the secrets that are missing, or were created.
  returned: if something is missing
  type: list
  elements: str
hosts:
  description: The hosts to ask.
  returned: for V(find), if something is missing
  type: list
  elements: str
"""
