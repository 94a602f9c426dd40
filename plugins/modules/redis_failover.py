#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: redis_failover
short_description: Have other members be the masters of Redis replications
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - For each of O(masters) that O(member) is the master of, the Sentinels make a replica the master. Several change at the same time.
  - Once all replicas are in sync, the master holds back writes until the replicas have every byte, and until it follows the new master itself.
    No write that was acknowledged is lost. Clients that still talk to the old master are cut off then, as by a Sentinel, and ask who is the new one.
  - If the Sentinels are slow, writes stay held back until they finish the change or give it up, for 72 seconds at most.
  - Ends when all Sentinels name the new master, it takes writes, and all servers that answer follow it in sync.
  - Where O(member) is not the master, or does not run, it is asked once and nothing else happens. One without others stays the master, and its
    stop is an outage.
  - Nothing is to be undone. Should this module be killed, the old master takes writes again by itself after 15 seconds.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Fails where no replica could take over.
options:
  member:
    description: Name of the member that must not be a master.
    type: str
    required: true
  masters:
    description: The replications that the Sentinels watch.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: What the Sentinels call the master.
        type: str
        required: true
      members:
        description: All servers of the replication.
        type: list
        elements: dict
        required: true
        suboptions:
          name:
            description: Name of the host in the inventory.
            type: str
            required: true
          address:
            description: Address as C(host:port), the one that it announces.
            type: str
            required: true
  sentinels:
    description: All Sentinels.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the host in the inventory.
        type: str
        required: true
      address:
        description: Address as C(host:port).
        type: str
        required: true
  username:
    description: A user of servers and Sentinels who may do everything.
    type: str
    default: admin
  password_file:
    description: Path of a file that holds the password of O(username), so that it is not among the arguments.
    type: path
    required: true
  ca_file:
    description: Path of the certificate authorities in PEM form that the certificates are verified against.
    type: path
    required: true
  notice:
    description:
      - Seconds for which the change is announced before writes are held back, by a subscription to the channel C(platform:hand-over).
      - The proxies of applications close their connections meanwhile, and hold new ones until there is a new master.
    type: float
    default: 0.0
    version_added: 0.3.0
  root:
    description: Directory under which all tiers are stored. Each change is written to the journal there, as C(failed_over).
    type: path
    required: true
notes:
  - No replica is in sync within a minute. Look at the replicas with M(novacorrente.platform.redis_gate). The master was left as it is.
  - C(NOGOODSLAVE) means that the Sentinels have no replica that they would make the master. Bring one back, and never delete the master for it.
  - The Sentinels do not agree in time. The member still refuses writes for some seconds at most. Ask M(novacorrente.platform.redis_gate).
requirements:
  - redis >= 5.0 (Python)
seealso:
  - module: novacorrente.platform.redis_gate
  - name: High availability with Redis Sentinel
    description: How a replica is chosen, and what becomes of the old master.
    link: https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/
"""

EXAMPLES = r"""
- name: Have other members be the masters of the cache and of the queue
  novacorrente.platform.redis_failover:
    member: "{{ inventory_hostname }}"
    masters:
      - {name: cache, members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, 6379) }}"}
      - {name: queue, members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, 6380) }}"}
    sentinels: "{{ groups['redis'] | novacorrente.platform.members(hostvars, 26379) }}"
    password_file: /srv/platform/redis/current/secrets/admin_password
    ca_file: /srv/platform/redis/live/tls/ca.crt
    root: /srv/platform
"""

RETURN = r"""
masters:
  description:
    - By its name each replication that O(member) was the master of, with C(old), C(new), and C(outage), the seconds in which no server took writes.
    - In check mode C(new) is empty, as the Sentinels choose.
  returned: success
  type: dict
  sample:
    queue: {old: data1, new: data3, outage: 1.312}
"""

import functools
import os

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import module as gate
from ansible_collections.novacorrente.platform.plugins.module_utils._redis import fetch
from ansible_collections.novacorrente.platform.plugins.module_utils._redis.drain import Failover, attempt


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "member": {"type": "str", "required": True},
            "masters": {"type": "list", "elements": "dict", "required": True, "options": {"name": {"type": "str", "required": True}, "members": gate.MEMBERS}},
            "sentinels": gate.MEMBERS,
            "username": {"type": "str", "default": "admin"},
            "password_file": {"type": "path", "required": True, "no_log": False},
            "ca_file": {"type": "path", "required": True},
            "notice": {"type": "float", "default": 0.0},
            "root": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    if fetch.REDIS_ERROR:
        module.fail_json(msg=missing_required_lib("redis >= 5.0"), exception=fetch.REDIS_ERROR)
    params = module.params
    if not os.path.isfile(params["ca_file"]):
        module.fail_json(msg=f"ca_file: {params['ca_file']} is no file.")
    try:
        with open(params["password_file"], encoding="utf-8") as stream:
            login = (params["username"], stream.read().strip())
    except OSError as exc:
        module.fail_json(msg=f"password_file: {params['password_file']} cannot be read: {exc.strerror}.")
    sentinels = {each["name"]: each["address"] for each in params["sentinels"]}
    work = {}
    for master in params["masters"]:
        members = {each["name"]: each["address"] for each in master["members"]}
        if params["member"] not in members:
            module.fail_json(msg=f"member: {params['member']!r} is none of the members of {master['name']}.")
        try:
            poll = fetch.Poll(members, sentinels, master["name"], login, login, params["ca_file"])
        except ValueError as exc:
            module.fail_json(msg=f"masters, sentinels: {exc}")
        work[master["name"]] = functools.partial(attempt, Failover(master["name"], params["member"], members, poll, params["notice"]), module.check_mode)
    journal = Journal(params["root"])
    if not module.check_mode:
        journal.claim()
    found = together(work)
    done = {name: result for name, result in found.items() if isinstance(result, dict)}
    errors = [f"{name}: {result}." for name, result in found.items() if isinstance(result, str)]
    if not module.check_mode:
        for name, result in done.items():
            journal.note("failed_over", tier="redis", master=name, old=result["old"], new=result["new"], seconds=result["outage"])
    if errors:
        module.fail_json(msg=" ".join(errors), masters=done)
    if module.check_mode:
        said = [f"{params['member']} would give away {name}." for name in done]
    else:
        said = [f"{result['new']} is the master of {name}; {result['outage']:g} s without one." for name, result in done.items()]
    module.exit_json(changed=bool(done), msg=" ".join(said) or f"{params['member']} has nothing to give away.", masters=done)


if __name__ == "__main__":
    main()
