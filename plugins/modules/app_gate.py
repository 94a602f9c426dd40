#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: app_gate
short_description: Whether the member of an application on this host runs and takes requests
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Checks the containers in the member's current slot as M(novacorrente.platform.container_gate) does, and asks the proxy beside them whether they are
    healthy and have passed the smoke test. The application's image does not take part.
  - V(before) wants another member to take requests, where there are O(peers). V(final) wants all of them to.
  - Lines of logs in the result have no secret of this host's releases.
extends_documentation_fragment:
  - novacorrente.platform.root
  - novacorrente.platform.gate
notes:
  - C(CONTAINER_NOT_READY) the application does not listen on its port, or its health path fails. The text names the key.
  - C(CONTAINER_SMOKE_TEST) it is healthy, but a path of the key C(probe) fails or has the wrong content.
  - C(APP_LAST_MEMBER) no other member takes requests. Bring one back.
  - C(APP_MEMBER_NOT_READY) another member takes no requests. Ask the gate on its host.
  - C(APP_CANARY_ERRORS) the canary has at least 5 server errors, and their share is above 1.5 times that of the others plus 2 %.
    With O(beside_seconds), pages fail or are refused in the new release that work in the old one.
  - C(APP_CANARY_SLOW) its mean response time is above 3 times that of the others plus 100 ms.
requirements:
  - Docker Engine and its command line on the host
options:
  tier:
    description: Name of the application.
    type: str
    required: true
  member:
    description: This host, where the application has a port.
    type: dict
    suboptions:
      name:
        description: Its name in the inventory, which its certificate has.
        type: str
        required: true
      address:
        description: Its address.
        type: str
        required: true
  peers:
    description: Other hosts of the application.
    type: dict
    default: {}
  slots:
    description: Host ports of the slots V(a) and V(b).
    type: dict
    default: {}
  canary:
    description: Whether the member's errors and response times are compared with those of O(peers).
    type: bool
    default: false
  beside_seconds:
    description:
      - Compares the member's server errors and refusals, page by page, with those of the old release in its other slot.
      - If visitors reach it, the gate watches for at least this many seconds, and twice as long after an error that the old release does not have.
      - The key C(evidence) of RV(observed) says how many requests were compared.
    type: float
    version_added: 0.3.0
  enough_requests:
    description:
      - Above V(0), V(after) passes once the member has been healthy for 10 seconds and has answered 20 requests without a server error.
      - A canary also needs this many requests of visitors, on pages that had 99 % of the old release's visits.
        Pages with fewer than 10 in an hour do not count.
      - It needs none if no visitor has come since it began, and the old release had fewer than this many
        or 100 in the last hour.
      - A member without a port needs only the 10 seconds.
    type: int
    default: 0
    version_added: 0.3.0
  hints:
    description: Regular expressions and sentences. A finding has the sentences whose expression is found in the container's log.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Wait until the member takes requests
  novacorrente.platform.app_gate:
    phase: after
    target: app1
    tier: backend
    member: {name: app1, address: 192.0.2.21}
    peers: {app2: 192.0.2.22}
    slots: {a: 15000, b: 15001}
"""

RETURN = r"""
verdict:
  description: V(pass), V(wait), V(fail) or V(unknown).
  returned: always
  type: str
  sample: pass
reasons:
  description: What keeps the gate from passing.
  returned: always
  type: list
  elements: dict
  sample:
    - code: CONTAINER_STARTING
      key: CONTAINER_STARTING cache
      subject: cache
      text: is starting; its health check has not succeeded yet.
      verdict: wait
tolerated:
  description: Keys of findings that O(policy) overruled.
  returned: always
  type: list
  elements: str
observed:
  description: Each container's status, and what the proxy says.
  returned: always
  type: dict
margin:
  description: Always none.
  returned: always
  type: int
progress:
  description: Always none.
  returned: always
  type: float
elapsed:
  description: Seconds that the gate took.
  returned: always
  type: float
polls:
  description: How many times the gate looked.
  returned: always
  type: int
history:
  description: Each change of what was found, the last 30, with the seconds since the gate began.
  returned: always
  type: list
  elements: dict
  sample:
    - {elapsed: 0.1, reasons: ["MEMBER_AWAY data2: does not answer"]}
    - {elapsed: 4.2, reasons: []}
"""

import dataclasses
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base import https
from ansible_collections.novacorrente.platform.plugins.module_utils._base.addresses import AddressError
from ansible_collections.novacorrente.platform.plugins.module_utils._base.redaction import shown
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import answers, app, container, contract
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import module as gate
from ansible_collections.novacorrente.platform.plugins.module_utils._pages import baseline
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.intent import Intent
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import project_of
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

LOG_LINES = 12


def is_canary(params: dict[str, t.Any]) -> bool:
    return params["canary"] or params["beside_seconds"] is not None


def fetcher_of(params: dict[str, t.Any], engine: container.Fetcher) -> app.Fetcher | app.BesideFetcher:
    """Asks the member's own proxy, and the others that the question needs."""
    releases = Releases(params["root"], params["tier"])
    here = releases.here()

    def clean(log: str) -> str:
        return shown(log, params["root"])

    # A release that a role has made has no proxy to ask, so only its containers count.
    if not params["member"] or not here.release or releases.is_of_role(here.release):
        return app.Fetcher(engine, None, {}, clean)
    own = app.client_of(releases, here, params["member"], params["slots"])

    def client(name: str, address: str, port: int) -> https.Client:
        return https.Client(https.Place(address, int(port), name, name), own.context, own.timeout)

    peers = params["peers"] if params["canary"] or params["phase"] in (contract.BEFORE, contract.FINAL) else {}
    others = {f"{name}-{slot}": client(name, address, port) for name, address in peers.items() for slot, port in params["slots"].items()}
    fetcher = app.Fetcher(engine, own, others, clean)
    if params["phase"] in (contract.AFTER, contract.FINAL):
        fetcher.expected = answers.expected_by(releases.path(here.release))
    old = releases.switch.rollback_target()
    if not is_canary(params) or old is None or old.slot == here.slot or releases.is_of_role(old.release):
        return fetcher
    stored = baseline.read(baseline.path_of(params["root"], params["tier"]))
    projects = project_of(params["tier"], here.slot), project_of(params["tier"], old.slot)
    beside = app.client_of(releases, old, params["member"], params["slots"])
    return app.BesideFetcher(fetcher, beside, projects, stored.intent if stored.new == here.release else Intent())


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            **gate.OPTIONS,
            "tier": {"type": "str", "required": True},
            "root": {"type": "path", "default": "/srv/platform"},
            "member": {"type": "dict", "options": gate.MEMBER},
            "peers": {"type": "dict", "default": {}},
            "slots": {"type": "dict", "default": {}},
            "canary": {"type": "bool", "default": False},
            "beside_seconds": {"type": "float"},
            "enough_requests": {"type": "int", "default": 0},
            "hints": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    params = module.params
    engine = container.Fetcher(params["tier"], params["root"], [], [], params["phase"] == contract.PREFLIGHT, LOG_LINES)
    releases = Releases(params["root"], params["tier"])
    hints = params["hints"] or releases.recorded(releases.here().release).get("hints", {})
    try:
        fetcher = fetcher_of(params, engine)
    except AddressError as exc:
        module.fail_json(msg=str(exc))

    def evaluate(snapshot: app.Snapshot, question: contract.Question, earlier: contract.Earlier[app.Snapshot]) -> contract.Evaluation:
        seen = app.evaluate(snapshot, question, earlier, params["canary"], hints)
        is_compared = snapshot.own is not None and is_canary(params)
        if question.phase == contract.AFTER and is_compared == (snapshot.beside is not None):
            seen = dataclasses.replace(seen, enough=app.has_evidence(snapshot, earlier.first, params["enough_requests"]))
        if params["beside_seconds"] is None:
            return seen
        return app.beside_old(seen, snapshot, earlier.first, question.target, params["beside_seconds"])

    gate.run(module, params["tier"], fetcher.fetch, evaluate)


if __name__ == "__main__":
    main()
