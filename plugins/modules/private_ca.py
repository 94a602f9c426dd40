#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: private_ca
short_description: Make the private CA on the controller
version_added: 0.5.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Makes an encrypted P-384 key and a certificate that signs only leaves, unless O(ca_certificate) exists.
  - A key without a certificate is what a killed run leaves, and is used.
  - Runs on the controller, in Ansible's own process, whatever host the task is for.
requirements:
  - cryptography (on the controller; ansible-core brings it)
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is written.
  idempotent:
    support: full
    description: An existing certificate is never replaced.
options:
  ca_certificate:
    description: The certificate's file.
    type: path
    required: true
  ca_key:
    description: The key's file.
    type: path
    required: true
  passphrase:
    description: The key is encrypted with it.
    type: str
    required: true
  common_name:
    description: The CA's name, of at most 64 characters.
    type: str
    required: true
  days:
    description: The certificate's lifetime.
    type: int
    default: 3650
"""

EXAMPLES = r"""
- name: Make the CA
  novacorrente.platform.private_ca:
    ca_certificate: pki/ca.crt
    ca_key: pki/ca.key
    passphrase: "{{ platform_ca_passphrase }}"
    common_name: Shop CA
  run_once: true
  no_log: true
"""

RETURN = r"""
made:
  description: Whether the CA was made, or in check mode would be.
  returned: success
  type: bool
"""
