#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: haproxy_server
short_description: Take load from servers behind HAProxy, and give it back
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Runs on a host of the edge and talks to HAProxy's runtime API. A drained server gets no new requests, and those it has may end.
  - A drain survives a reload and a restart of HAProxy. It is in the host's journal until it is undone, so that the playbook C(repair)
    can undo it when the run that made it is dead.
  - Where HAProxy does not run, nothing is sent to anybody, and there is nothing to drain.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: Looks only, and waits for nothing.
  idempotent:
    support: full
    description: A server that is in the wanted state is left alone.
options:
  state:
    description:
      - V(drained) sends nothing new to the servers and waits until they have nothing left to do.
      - V(ready) gives load again to those that this module drained. What was drained by hand stays so.
    type: str
    choices: [drained, ready]
    required: true
  servers:
    description: Servers as C(backend/server). Those that HAProxy does not know are left out.
    type: list
    elements: str
    required: true
  instead:
    description:
      - Servers that take over. Nothing is drained before HAProxy finds all of them healthy, for which O(timeout) holds too.
      - For V(drained) only. Those that the platform has drained get load again.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds to wait, for sessions to end or for servers to be healthy.
    type: int
    default: 30
  sessions_timeout:
    description: Seconds to wait for the sessions of drained servers to end, where that is not O(timeout).
    type: float
    version_added: 0.3.0
  wait_up:
    description: Whether V(ready) waits until HAProxy finds the servers healthy, and fails where it does not.
    type: bool
    default: true
  why:
    description: What the drain is for, as the journal tells it.
    type: str
    default: a rollout
notes:
  - M(community.general.haproxy) needs netcat, takes one server an execution, cannot tell how many sessions are left, and its drains end with a
    restart of HAProxy.
"""

EXAMPLES = r"""
- name: Take load from the old slot once the new one is healthy
  novacorrente.platform.haproxy_server:
    state: drained
    servers: [api/app1-a]
    instead: [api/app1-b]
  delegate_to: edge1
  become: true

- name: Give load back
  novacorrente.platform.haproxy_server:
    state: ready
    servers: [s3/data1]
  delegate_to: edge1
  become: true
"""

RETURN = r"""
running:
  description: Whether HAProxy runs on this host.
  returned: always
  type: bool
  sample: true
sessions:
  description: Sessions that the servers still have; what then stops cuts them.
  returned: where HAProxy runs
  type: dict
  sample: {api/app1-a: 0}
unknown:
  description: Servers that HAProxy does not know.
  returned: where HAProxy runs
  type: list
  elements: str
  sample: []
msg:
  description: The same in words.
  returned: always
  type: str
  sample: api/app1-a is drained
"""

import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._haproxy.client import SOCKET, Down, Haproxy, HaproxyError, Server


def require_up(haproxy: Haproxy, servers: t.Sequence[str], timeout: int, held: t.Container[str] = ()) -> None:
    """Waits until servers are healthy, or raises HaproxyError. Those in ``held`` may be drained meanwhile."""
    if not servers:
        return

    def late(seen: dict[str, Server]) -> list[str]:
        healthy = {name for name, server in seen.items() if server.up or (name in held and server.is_drained_and_up)}
        return [server for server in servers if server not in healthy]

    def are_up(seen: dict[str, Server]) -> bool:
        # The member's gate has passed, so one check shows that this edge reaches it.
        for server in late(seen):
            if server in seen and seen[server].is_rising:
                haproxy.admit(server)
        return not late(seen)

    seen = haproxy.wait(are_up, timeout)
    if late(seen):
        told = (f"{name} is {seen[name].status} ({seen[name].check or 'not checked yet'})" if name in seen else f"{name} is unknown" for name in late(seen))
        raise HaproxyError(f"HAProxy does not find all servers healthy after {timeout} s: {'; '.join(told)}.")


def drain(haproxy: Haproxy, params: dict[str, t.Any], check: bool) -> dict[str, t.Any]:
    known = haproxy.servers()
    servers = [server for server in params["servers"] if server in known]
    todo = sorted(set(servers) - haproxy.drained())
    timeout = params["timeout"] if params.get("sessions_timeout") is None else params["sessions_timeout"]
    if not check:
        # This edge may have missed the end of their own drain.
        held = haproxy.ours(params["instead"])
        if any(known[server].up for server in todo):
            # An edge that does not reach the members anyway loses nothing.
            require_up(haproxy, params["instead"], params["timeout"], held)
        if todo and held:
            haproxy.give_back(held)
        if todo:
            haproxy.drain(todo, params["why"])
        known = haproxy.wait(lambda now: not any(now[server].sessions for server in servers if server in now), timeout)
    sessions = {server: known[server].sessions for server in servers if server in known}
    left = ", ".join(f"{server} has {count} sessions left after {timeout:g} s" for server, count in sessions.items() if count)
    return {"changed": bool(todo), "sessions": sessions, "msg": left or f"{', '.join(servers) or 'nothing'} is drained"}


def give_back(haproxy: Haproxy, params: dict[str, t.Any], check: bool) -> dict[str, t.Any]:
    todo = haproxy.ours(params["servers"])
    if not check and todo:
        haproxy.give_back(todo)
    known = haproxy.servers()
    if not check and params["wait_up"]:
        require_up(haproxy, [server for server in todo if server in known], params["timeout"])
    sessions = {server: known[server].sessions for server in params["servers"] if server in known}
    return {"changed": bool(todo), "sessions": sessions, "msg": f"{', '.join(todo)} gets load again" if todo else "nothing was drained"}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["drained", "ready"], "required": True},
            "servers": {"type": "list", "elements": "str", "required": True},
            "instead": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "int", "default": 30},
            "sessions_timeout": {"type": "float"},
            "wait_up": {"type": "bool", "default": True},
            "why": {"type": "str", "default": "a rollout"},
            "root": {"type": "path", "default": "/srv/platform"},
        },
        supports_check_mode=True,
    )
    params = module.params
    journal = Journal(params["root"])
    if not module.check_mode:
        journal.claim()
    haproxy = Haproxy(os.path.join(params["root"], SOCKET), journal)
    act = drain if params["state"] == "drained" else give_back
    try:
        result = act(haproxy, params, module.check_mode)
        unknown = sorted(set(params["servers"]) - set(result["sessions"]))
        module.exit_json(running=True, unknown=unknown, **result)
    except Down as exc:
        module.exit_json(changed=False, running=False, msg=f"{exc}. It sends nothing to {', '.join(params['servers'])}.")
    except (HaproxyError, OSError) as exc:
        module.fail_json(msg=str(exc))


if __name__ == "__main__":
    main()
