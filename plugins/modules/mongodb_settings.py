#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: mongodb_settings
short_description: Members, roles, users and indexes of a MongoDB replica set
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Makes a replica set once, and then keeps its members, settings, custom roles, users, indexes and profilers what is wanted, changing the
    difference only. All of it is one module execution.
  - A set is made only when every member answers, is empty, and none was ever part of a set. An empty member of a set that exists never makes one.
  - Members change one at a time, each configuration committed by a majority before the next. A new member has no vote until it has caught up; the
    primary steps down before it is removed. Nothing is changed where a majority would be lost on the way, or where a member that stays does not answer.
  - Roles, indexes and unmarked users that are not named are left alone. Members that are not named are removed from the set.
  - A user's password cannot be read back. It is tested by a login, and set where the server refuses that.
  - Logs in as the servers do among themselves (C(__system), with the key file), directly at each member, so that it works on an empty member, before there
    is a user, and after an administrator's password was lost. Runs on a member, where the key file is.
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
  - pymongo >= 3.11 (Python; C(python3-pymongo) of the distribution)
options:
  set_name:
    description: Name of the replica set.
    type: str
    required: true
  ca_file:
    description: File with the certificate authorities that the servers' certificates are verified against.
    type: path
    required: true
  key_file:
    description: The members' key file, one key or a YAML list of several. Any of them may be the one that a member accepts.
    type: path
    required: true
  members:
    description: All members of the set.
    type: list
    elements: dict
    required: true
    suboptions:
      host:
        description: Address and port under which the other members and the clients reach it.
        type: str
        required: true
      priority:
        description: Who is preferred as primary, 0 to 1000; V(0) never is. Must be V(0) for members that are hidden, delayed or without vote.
        type: float
        default: 1
      votes:
        description: V(1) or V(0).
        type: int
        choices: [0, 1]
        default: 1
      hidden:
        description: Whether clients do not see the member.
        type: bool
        default: false
      delay:
        description: Seconds by which the member stays behind on purpose.
        type: int
        default: 0
      oplog_mb:
        description: Size in MB to which its oplog is enlarged, to 990 at least; V(0) leaves it. A server reads its own setting only when it has no data yet.
        type: int
        default: 0
      tags:
        description: Tags for read preferences and write concerns.
        type: dict
        default: {}
  settings:
    description:
      - Settings of the set, as in C(settings) of a replica set configuration, for example C(electionTimeoutMillis). Those not named are left alone.
    type: dict
    default: {}
  roles:
    description: Custom roles that must exist or must not.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the role.
        type: str
        required: true
      database:
        description: Database that the role belongs to.
        type: str
        default: admin
      privileges:
        description: Privileges, each with C(resource) and C(actions) as in the command C(createRole).
        type: list
        elements: dict
        default: []
      roles:
        description: Roles that it inherits.
        type: list
        elements: dict
        default: []
        suboptions:
          role:
            description: Name of the role.
            type: str
            required: true
          db:
            description: Database of the role.
            type: str
            default: admin
      state:
        description: V(absent) removes the role.
        type: str
        choices: [present, absent]
        default: present
  tracked:
    description:
      - Names among O(users) that are marked on the server, in their C(customData).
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
        description: Name of the user.
        type: str
        required: true
      database:
        description: Database that the user logs in at.
        type: str
        default: admin
      password:
        description: Password. Required where the user is to be present.
        type: str
      roles:
        description: The user's roles, no others.
        type: list
        elements: dict
        default: []
        suboptions:
          role:
            description: Name of the role.
            type: str
            required: true
          db:
            description: Database of the role.
            type: str
            default: admin
      state:
        description: V(absent) removes the user.
        type: str
        choices: [present, absent]
        default: present
  indexes:
    description:
      - Indexes that must exist or must not. Collections are made by their first index.
      - An index that exists with other keys or options is not replaced; the module fails and says what to do.
    type: list
    elements: dict
    default: []
    suboptions:
      database:
        description: Database of the collection.
        type: str
        required: true
      collection:
        description: Name of the collection.
        type: str
        required: true
      name:
        description: Name of the index.
        type: str
        required: true
      keys:
        description: "Fields in their order, each a dictionary with one entry such as C({created: -1})."
        type: list
        elements: dict
        default: []
      unique:
        description: Whether two documents with the same keys are refused.
        type: bool
        default: false
      sparse:
        description: Whether documents without the fields are left out.
        type: bool
        default: false
      expire_after_seconds:
        description: Seconds after the date in the field at which a document is removed.
        type: int
      state:
        description: V(absent) removes the index.
        type: str
        choices: [present, absent]
        default: present
  profilers:
    description:
      - Profiler levels of databases, set on every member. A server forgets them when it is started again; the next run sets them again.
    type: list
    elements: dict
    default: []
    suboptions:
      database:
        description: Name of the database.
        type: str
        required: true
      level:
        description: V(0) is off, V(1) records slow operations, V(2) all.
        type: int
        choices: [0, 1, 2]
        required: true
  feature_compatibility:
    description:
      - The feature compatibility version, such as V(8.0). Left alone where it is not given.
      - The point of no return of an upgrade, as the servers before cannot start on its data any more. Accepted only as the series that all members run.
    type: str
  wait_timeout:
    description: Seconds to wait for a primary, and for a configuration to be committed.
    type: int
    default: 120
  sync_timeout:
    description: Seconds to wait for a new member to have copied the data. A run that gave up is continued by the next one.
    type: int
    default: 14400
seealso:
  - name: Replica set configuration
    description: What members and settings mean.
    link: https://www.mongodb.com/docs/manual/reference/replica-configuration/
"""

EXAMPLES = r"""
- name: Configure the set
  novacorrente.platform.mongodb_settings:
    set_name: platform
    ca_file: /srv/platform/mongodb/live/tls/ca.crt
    key_file: /srv/platform/mongodb/current/secrets/keyfile
    members:
      - {host: "192.0.2.31:27017", tags: {zone: a}}
      - {host: "192.0.2.32:27017", tags: {zone: b}}
      - {host: "192.0.2.33:27017", tags: {zone: c}}
    users:
      - name: api
        password: "{{ mongodb_api_password }}"
        roles: [{role: readWrite, db: platform}]
    indexes:
      - {database: platform, collection: outbox, name: change_id, keys: [{change_id: 1}], unique: true}
  run_once: true

- name: Take a user away
  novacorrente.platform.mongodb_settings:
    set_name: platform
    ca_file: /srv/platform/mongodb/live/tls/ca.crt
    key_file: /srv/platform/mongodb/current/secrets/keyfile
    members: "{{ mongodb_members }}"
    users:
      - {name: former, state: absent}
"""

RETURN = r"""
primary:
  description: The member that takes writes, empty where the set is not made yet.
  returned: success
  type: str
  sample: 192.0.2.31:27017
members:
  description: State of each member, as the primary sees it.
  returned: success
  type: dict
  sample: {"192.0.2.31:27017": "PRIMARY"}
feature_compatibility:
  description: The feature compatibility version before this execution.
  returned: when O(feature_compatibility) is given and there is a primary
  type: str
  sample: "7.0"
actions:
  description: The changes that were, or in check mode would be, made.
  returned: success
  type: list
  elements: str
  sample: ["add_member 192.0.2.34:27017: absent -> priority 0, votes 0"]
verdict:
  description: Always V(unknown). It is no fault of a release that a member is not there yet.
  returned: when O(sync_timeout) has passed while a member was waited for
  type: str
  sample: unknown
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.configure import configure


def main() -> t.NoReturn:
    state = {"type": "str", "choices": ["present", "absent"], "default": "present"}
    name = {"type": "str", "required": True}
    granted = {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {"role": name, "db": {"type": "str", "default": "admin"}},
    }
    module = MaskingModule(
        argument_spec={
            "set_name": name,
            "ca_file": {"type": "path", "required": True},
            "key_file": {"type": "path", "required": True, "no_log": False},
            "members": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "host": name,
                    "priority": {"type": "float", "default": 1},
                    "votes": {"type": "int", "choices": [0, 1], "default": 1},
                    "hidden": {"type": "bool", "default": False},
                    "delay": {"type": "int", "default": 0},
                    "oplog_mb": {"type": "int", "default": 0},
                    "tags": {"type": "dict", "default": {}},
                },
            },
            "settings": {"type": "dict", "default": {}},
            "roles": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": name,
                    "database": {"type": "str", "default": "admin"},
                    "privileges": {"type": "list", "elements": "dict", "default": []},
                    "roles": granted,
                    "state": state,
                },
            },
            "tracked": {"type": "list", "elements": "str"},
            "users": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": name,
                    "database": {"type": "str", "default": "admin"},
                    "password": {"type": "str", "no_log": True},
                    "roles": granted,
                    "state": state,
                },
            },
            "indexes": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "database": name,
                    "collection": name,
                    "name": name,
                    "keys": {"type": "list", "elements": "dict", "default": [], "no_log": False},
                    "unique": {"type": "bool", "default": False},
                    "sparse": {"type": "bool", "default": False},
                    "expire_after_seconds": {"type": "int"},
                    "state": state,
                },
            },
            "profilers": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {"database": name, "level": {"type": "int", "choices": [0, 1, 2], "required": True}},
            },
            "feature_compatibility": {"type": "str"},
            "wait_timeout": {"type": "int", "default": 120},
            "sync_timeout": {"type": "int", "default": 14400},
        },
        supports_check_mode=True,
    )
    configure(module)


if __name__ == "__main__":
    main()
