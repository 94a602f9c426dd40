# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the pages of an application's new release with those of the old one."""

from __future__ import annotations

import dataclasses
import os
import pathlib
import time

from ansible.module_utils.basic import AnsibleModule

from .._base.files import Json
from .._gate import app, contract, pages
from .._gate.module import result_of
from .._pages import asking, baseline, edge_log, replay, tables
from .._pages.browser import Ask
from .._pages.counts import Pages
from .._pages.site import Site
from .._release.model import project_of
from .._release.on_disk import Releases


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
    """Takes one step for an application."""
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


def run(module: AnsibleModule, state: str, root: str, details: Json) -> Json:
    """Takes one step of the comparison. The engine's class PagesArguments lists the keys of ``details``.

    `sampled` asks the old release, and stores its answers. `replayed` asks the new one for the same pages, and
    `watched` compares its answers to visitors. `counted` counts what all visitors have got from this host's edge.
    """
    if module.check_mode:
        return {"skipped": True}
    if state == "counted":
        return {"observed": edge_log.summary(edge_log.read(str(details["since"])))}
    try:
        result = take(state, root, details)
    except OSError as error:
        # A full disk says nothing about the release.
        cause = f"The answers of the old release cannot be stored: {error}"
        return {"failed": True, "msg": cause, "verdict": contract.UNKNOWN}
    return {**result, "failed": result.get("verdict", contract.PASS) != contract.PASS}
