#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: neo4j_settings
short_description: Passwords, users, constraints and indexes of Neo4j
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Compares the users, constraints and indexes of Neo4j servers with what is wanted, and changes the difference only.
  - In the Community edition each member is a server of its own and is configured by itself; in the Enterprise edition the members are one
    cluster. Either way it is one module execution.
  - Unmarked users, constraints and indexes that are not named are left alone.
  - A password cannot be read back. It is tested by a login, and set where the server refuses that.
  - Runs where the V(neo4j) library is, usually on the controller by C(delegate_to).
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: The servers are read and the changes are reported, none is made.
  diff_mode:
    support: full
    description: Shows each change. Passwords are never shown.
  idempotent:
    support: full
    description: Nothing is written where nothing differs.
requirements:
  - neo4j >= 5.14 (Python)
options:
  members:
    description: Addresses of the members' Bolt connectors as C(host:port).
    type: list
    elements: str
    required: true
  edition:
    description: Edition that the members must be of. With another one the module fails before it changes anything.
    type: str
    choices: [community, enterprise]
    default: community
  ca_certificate:
    description:
      - PEM text of the certificate authorities that the members' certificates are verified against.
      - Where it is left out, the system's authorities are used.
    type: str
  username:
    description: Name of an administrator.
    type: str
    default: neo4j
  password:
    description: Password that the administrator has, or gets where a member only accepts O(previous_password).
    type: str
    required: true
  previous_password:
    description: Password of the administrator before O(password), for the time of a change. Tried where a member refuses O(password).
    type: str
  database:
    description: Database of the constraints and indexes.
    type: str
    default: neo4j
  wait_timeout:
    description: Seconds to wait for a member to answer, such as after a first start.
    type: int
    default: 90
  tracked:
    description:
      - Names among O(users) that are marked on the server, each by a user C(listed.NAME) whose password nobody has.
      - If this option is given, a marked user that O(users) lacks is removed.
    type: list
    elements: str
  users:
    description: Users that must exist or must not.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the user, letters, digits and C(_).
        type: str
        required: true
      password:
        description: Password of 8 characters or more. Required where the user is to be present.
        type: str
      roles:
        description: Roles that the user has beside C(PUBLIC), no others. Only with O(edition=enterprise), as Community has none.
        type: list
        elements: str
        default: []
      state:
        description: V(absent) removes the user.
        type: str
        choices: [present, absent]
        default: present
  constraints:
    description: Constraints that make properties of a label's nodes unique.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name, letters, digits and C(_).
        type: str
        required: true
      label:
        description: Label of the nodes. Required where it is to be present.
        type: str
      properties:
        description: Properties of the nodes. Required where it is to be present.
        type: list
        elements: str
        default: []
      state:
        description: V(absent) removes it.
        type: str
        choices: [present, absent]
        default: present
  indexes:
    description: Indexes on properties of a label's nodes.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name, letters, digits and C(_).
        type: str
        required: true
      label:
        description: Label of the nodes. Required where it is to be present.
        type: str
      properties:
        description: Properties of the nodes. Required where it is to be present.
        type: list
        elements: str
        default: []
      state:
        description: V(absent) removes it.
        type: str
        choices: [present, absent]
        default: present
      type:
        description: V(range) for equality, ranges and prefixes, V(text) for words within texts.
        type: str
        choices: [range, text]
        default: range
seealso:
  - name: Neo4j Python driver
    description: The library that this module stands on.
    link: https://neo4j.com/docs/python-manual/current/
"""

EXAMPLES = r"""
- name: Configure two Community members
  novacorrente.platform.neo4j_settings:
    members: [192.0.2.31:7687, 192.0.2.32:7687]
    ca_certificate: "{{ lookup('ansible.builtin.file', 'pki/ca.crt') }}"
    password: "{{ neo4j_password }}"
    users:
      - name: api
        password: "{{ neo4j_api_password }}"
    constraints:
      - name: insight_id
        label: Insight
        properties: [id]
    indexes:
      - name: insight_table
        label: Insight
        properties: [table]
  delegate_to: localhost
  run_once: true
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Change the administrator's password
  novacorrente.platform.neo4j_settings:
    members: [192.0.2.31:7687]
    password: "{{ neo4j_password }}"
    previous_password: "{{ neo4j_previous_password }}"
"""

RETURN = r"""
actions:
  description: The changes that were, or in check mode would be, made, by member. An Enterprise cluster is one member.
  returned: success
  type: dict
  sample: {"192.0.2.31:7687": ["set_user api: absent -> present"]}
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.configure import configure


def main() -> t.NoReturn:
    schema = {
        "name": {"type": "str", "required": True},
        "label": {"type": "str"},
        "properties": {"type": "list", "elements": "str", "default": []},
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    }
    module = MaskingModule(
        argument_spec={
            "members": {"type": "list", "elements": "str", "required": True},
            "edition": {"type": "str", "choices": ["community", "enterprise"], "default": "community"},
            "ca_certificate": {"type": "str"},
            "username": {"type": "str", "default": "neo4j"},
            "password": {"type": "str", "required": True, "no_log": True},
            "previous_password": {"type": "str", "no_log": True},
            "database": {"type": "str", "default": "neo4j"},
            "wait_timeout": {"type": "int", "default": 90},
            "tracked": {"type": "list", "elements": "str"},
            "users": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "password": {"type": "str", "no_log": True},
                    "roles": {"type": "list", "elements": "str", "default": []},
                    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
                },
            },
            "constraints": {"type": "list", "elements": "dict", "default": [], "options": schema},
            "indexes": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {**schema, "type": {"type": "str", "choices": ["range", "text"], "default": "range"}},
            },
        },
        supports_check_mode=True,
    )
    configure(module)


if __name__ == "__main__":
    main()
