#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: _app_pages
short_description: Compare the pages of an application's new release with those of the old one
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to this collection. The rollout engine calls it.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: none
    description: A dry run starts no release.
  idempotent:
    support: full
    description: It changes nothing but its own notes.
options:
  state:
    description:
      - V(sampled) asks the old release, and stores its answers. V(replayed) asks the new one for the same pages.
      - V(watched) compares the new one's answers to visitors with the stored ones.
      - V(counted) counts what all visitors have got from the edge on this host.
    type: str
    choices: [sampled, replayed, watched, counted]
    required: true
  details:
    description: The application, its releases and its routes. The engine's class C(PagesArguments) lists the keys.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Count what visitors have got since a time
  novacorrente.platform._app_pages: {state: counted, details: {since: 1800000000}}
"""

RETURN = r"""
observed:
  description: What a pass is based on, or the numbers of requests.
  returned: unless O(state=sampled)
  type: dict
"""

import dataclasses
import os
import pathlib
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.files import Json
from ..module_utils._gate import app, contract, pages
from ..module_utils._gate.module import result_of
from ..module_utils._pages import asking, baseline, edge_log, replay, tables
from ..module_utils._pages.browser import Ask
from ..module_utils._pages.counts import Pages
from ..module_utils._pages.site import Site
from ..module_utils._release.model import project_of
from ..module_utils._release.on_disk import Releases


class OnThisHost:
    """Reaches the releases of a member through their proxies."""

    warm_up = float(app.WARM_UP)

    def __init__(self, root: str, details: Json) -> None:
        self.details, self.releases = details, Releases(root, details["tier"])
        self.file = baseline.path_of(root, details["tier"])
        self.here = self.releases.here()
        self.before = self.releases.switch.rollback_target() or self.here

    def ask_old(self) -> Ask | None:
        # A release that a role has made has no proxy.
        if self.before.release != self.details["old"] or self.releases.is_of_role(self.before.release):
            return None
        client = app.client_of(self.releases, self.before, self.details["member"], self.details["slots"])
        is_serving = app.proxy_of(client.get(app.READY, keep=False)).serves
        return asking.at(client.place, client.context, replay.OLD_TIMEOUT) if is_serving else None

    def old(self) -> pages.Old:
        shown = tables.Proxy(project_of(self.details["tier"], self.before.slot)).ask(tables.PAGES_AND_VISITS)
        return pages.Old(self.details["old"], self.ask_old(), tables.pages_in(shown) or {}, tables.visits_in(shown))

    def ask_new(self) -> Ask:
        client = app.client_of(self.releases, self.here, self.details["member"], self.details["slots"])
        return asking.at(client.place, client.context, replay.NEW_TIMEOUT)

    def ask_beside(self) -> Ask | None:
        return self.ask_old() if self.before.slot != self.here.slot else None

    def new_counts(self, _since: float) -> Pages:
        return tables.pages_in(tables.Proxy(project_of(self.details["tier"], self.here.slot)).ask(tables.PAGES)) or {}


class BehindThisEdge:
    """Reaches the pods of an application through the edge's HAProxy. They have all one release, and are warm."""

    warm_up = 2.0

    def __init__(self, root: str, details: Json) -> None:
        self.details, self.site = details, Site(**details["site"])
        self.file = pathlib.Path(root, "edge/run/pages", f"{details['tier']}.json")
        self.place = asking.socket_at(os.path.join(root, "edge/run/api/haproxy.sock"))

    def old(self) -> pages.Old:
        ask = asking.at(self.place, None, replay.OLD_TIMEOUT, self.details["backend"])
        # After a killed run the pods may have either release.
        is_whole = not self.details["unfinished"]
        counted = edge_log.of_application(edge_log.read("1h"), self.site)
        return pages.Old(self.details["old"], ask if is_whole else None, *counted)

    def ask_new(self) -> Ask:
        return asking.at(self.place, None, replay.NEW_TIMEOUT, self.details["backend"])

    def ask_beside(self) -> Ask | None:
        return None

    def new_counts(self, since: float) -> Pages:
        return edge_log.of_application(edge_log.read(str(since)), self.site)[0]


def take(state: str, root: str, details: Json) -> Json:
    """Takes one step for an application, and returns the module's result."""
    releases = BehindThisEdge(root, details) if details.get("backend") else OnThisHost(root, details)
    site, stored = Site(**details["site"]), baseline.read(releases.file)
    if state == "sampled":
        baseline.write(releases.file, pages.sampled(site, releases.old(), details["new"], details["settings"], stored))
        return {}
    if stored.new != details["new"]:
        return {}
    question = contract.Question(contract.AFTER, details["member"]["name"])
    if state == "replayed":
        asked = replay.Replay(site, stored, releases.ask_new(), releases.ask_beside())
        outcome = pages.replayed(asked, question, releases.warm_up, pages.Clock())
        if outcome.verdict == contract.PASS:
            baseline.write(releases.file, dataclasses.replace(stored, passed=time.time()))
    else:
        since, seconds = stored.passed, details["seconds"]
        outcome = pages.watched(lambda: releases.new_counts(since), stored, question, seconds, pages.Clock())
    return result_of(details["tier"], question, outcome)


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["sampled", "replayed", "watched", "counted"], "required": True},
            "details": {"type": "dict", "required": True},
            "root": {"type": "path", "default": "/srv/platform"},
        },
    )
    state, details = module.params["state"], module.params["details"]
    if state == "counted":
        module.exit_json(changed=False, observed=edge_log.summary(edge_log.read(str(details["since"]))))
    try:
        result = take(state, module.params["root"], details)
    except OSError as error:
        # A full disk says nothing about the release.
        module.fail_json(msg=f"The answers of the old release cannot be stored: {error}", verdict=contract.UNKNOWN)
    if result.get("verdict", contract.PASS) != contract.PASS:
        module.fail_json(**result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
