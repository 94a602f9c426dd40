#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: ca_rotation
short_description: Take the replacement of the private CA a phase on
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - A new CA comes in three phases, each complete on all hosts before the next. In V(trust) both CAs are trusted and the old one issues. In
    V(leaves) the new one issues. In V(forget) only the new one is trusted. V(none) is the state before and after.
  - Which phase it is follows from O(ca_certificate), which holds the certificates that are trusted, that of the issuing CA first, and O(ca_key).
    Nothing else is remembered, so that a run killed at any moment is taken up by the next.
  - Runs on the controller, in Ansible's own process, whatever host the task is for. C(playbooks/ca_rotation.yml) uses it.
  - Once the old CA is no longer trusted, its certificate and encrypted key are kept in C(retired/) beside O(ca_certificate).
  - A CA whose key is lost, so that O(ca_key) does not exist, is replaced in the same way. Until V(leaves) no certificate can be issued.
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
    description: A rotation that is not in phase O(completed) is left alone. To complete V(none) begins another rotation.
options:
  completed:
    description: The phase that has come to its end on all hosts. If the rotation is in it, the next begins.
    type: str
    choices: [none, trust, leaves, forget]
    required: true
  ca_certificate:
    description: File on the controller with the certificates that are trusted.
    type: path
    required: true
  ca_key:
    description: File on the controller with the CA's encrypted key, and with that of the new CA while it replaces the old one.
    type: path
    required: true
  passphrase:
    description: Passphrase of the keys.
    type: str
    required: true
  common_name:
    description: Common name of the new CA. The beginning of its key's identifier is added.
    type: str
    required: true
  days:
    description: Lifetime of the new CA in days.
    type: int
    default: 3650
seealso:
  - module: novacorrente.platform.leaf_certificates
"""

EXAMPLES = r"""
- name: Have the new CA issue, now that all trust it
  novacorrente.platform.ca_rotation:
    completed: trust
    ca_certificate: pki/ca.crt
    ca_key: pki/ca.key
    passphrase: "{{ platform_ca_passphrase }}"
    common_name: Example platform CA
"""

RETURN = r"""
phase:
  description: The phase that the rotation is in now or, in check mode, would be.
  returned: always
  type: str
  sample: leaves
"""
