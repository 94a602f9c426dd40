#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: mongodb_step_down
short_description: Have another member of a MongoDB replica set be the primary
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - If O(member) is the primary, it is told to step down once another member is caught up, and never by force, which may lose writes.
  - Ends when another member takes writes, all members that answer agree on it, and a majority has acknowledged a write.
  - A member that is not the primary, or does not run, keeps its place. One without others keeps the lead, and its stop is an outage.
  - Members that copy from O(member) are told to copy from the primary, as long as a majority could not confirm writes without them. After a cut
    connection a member shuns the primary for some seconds, and would confirm nothing in them once its source is gone.
  - For five minutes the member is not elected again, unless it is restarted. Nothing is to be undone.
  - Writes of drivers with C(retryWrites) wait for the new primary and show no error.
  - Runs on a member's host. Logs in with the key of the members themselves, so that no password is among the arguments.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Says who would be the next primary, and fails where nobody could be.
options:
  member:
    description: Name of the member that must not be the primary, one of O(members).
    type: str
    required: true
  members:
    description: All members of the set.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the member, usually that of its host in the inventory.
        type: str
        required: true
      address:
        description: Address as C(host:port), as the set's own configuration has it.
        type: str
        required: true
  ca_file:
    description: Path of the certificate authorities in PEM form that the members' certificates are verified against.
    type: path
    required: true
  key_file:
    description: Path of the set's key file. With several keys in it, the first one that all members take is used.
    type: path
    required: true
  root:
    description: Directory under which all tiers are stored. The change is written to the journal there, as C(stepped_down).
    type: path
    required: true
notes:
  - Nobody is caught up within a minute. Look at the secondaries' lag; the primary was left as it is.
  - The primary refused three times. Its own words are in the message, most often that no secondary caught up within four seconds. Writes wait
    for that long each time, so it is not given more. Lower the load, or look for a slow disk.
requirements:
  - pymongo >= 4.4 (Python)
seealso:
  - module: novacorrente.platform.mongodb_gate
  - name: replSetStepDown
    description: What the server does.
    link: https://www.mongodb.com/docs/manual/reference/command/replSetStepDown/
"""

EXAMPLES = r"""
- name: Have another member be the primary
  novacorrente.platform.mongodb_step_down:
    member: "{{ inventory_hostname }}"
    members:
      - {name: data1, address: "192.0.2.31:27017"}
      - {name: data2, address: "192.0.2.32:27017"}
      - {name: data3, address: "192.0.2.33:27017"}
    ca_file: /srv/platform/mongodb/live/tls/ca.crt
    key_file: /srv/platform/mongodb/current/secrets/keyfile
    root: /srv/platform
"""

RETURN = r"""
old:
  description: The member, where it was the primary. Else empty.
  returned: success
  type: str
  sample: data1
new:
  description: Who is the primary now; in check mode who would be. Empty where O(member) was not the primary.
  returned: success
  type: str
  sample: data2
outage:
  description: Seconds in which no member took writes.
  returned: success
  type: float
  sample: 0.214
term:
  description: The set's term at the end, 0 where nothing was done.
  returned: success
  type: int
  sample: 7
elections:
  description: By how much the term grew. More than 1 means that others than the successor stood for election too.
  returned: success
  type: int
  sample: 1
"""

import os
import typing as t

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import module as gate
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb import fetch
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.drain import StepDown, StepDownError
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.settings import key_file_keys


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "member": {"type": "str", "required": True},
            "members": gate.MEMBERS,
            "ca_file": {"type": "path", "required": True},
            "key_file": {"type": "path", "required": True, "no_log": False},
            "root": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    if fetch.PYMONGO_ERROR:
        module.fail_json(msg=missing_required_lib("pymongo"), exception=fetch.PYMONGO_ERROR)
    params = module.params
    members = [(member["name"], member["address"]) for member in params["members"]]
    if params["member"] not in dict(members):
        module.fail_json(msg=f"member: {params['member']!r} is none of members.")
    if not os.access(params["ca_file"], os.R_OK):
        module.fail_json(msg=f"ca_file: {params['ca_file']} cannot be read.")
    try:
        with open(params["key_file"], encoding="utf-8") as stream:
            keys = key_file_keys(stream.read())
    except OSError as exc:
        module.fail_json(msg=f"key_file: {params['key_file']} cannot be read: {exc.strerror}.")
    journal = Journal(params["root"])
    if not module.check_mode:
        journal.claim()
    step_down = StepDown(params["member"], members, keys, params["ca_file"])
    try:
        result = step_down.run(module.check_mode)
    except StepDownError as exc:
        module.fail_json(msg=str(exc))
    finally:
        step_down.servers.close()
    if result["changed"] and not module.check_mode:
        facts = {key: result[key] for key in ("old", "new", "term")}
        journal.note("stepped_down", tier="mongodb", seconds=result["outage"], **facts)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
