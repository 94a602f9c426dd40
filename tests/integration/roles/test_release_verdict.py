# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on each release of shop_releases.py, with the defaults, from the counts and answers of a real proxy.

The gates' clock is a given one, and each of its seconds brings some visitors.
"""

import contextlib
import dataclasses
import functools
import json
import random

import edge_servers
import proxied_release
import pytest
import shop_releases as shop
import yaml
from plays import REPOSITORY
from shop_releases import ANY_REPLAY, CASES, GOOD, LIVE, REPLAY, Request

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import app, container, contract, pages
from ansible_collections.novacorrente.platform.plugins.module_utils._pages import baseline, replay, tables
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.site import Site

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not edge_servers.IMAGE, reason="needs EDGE_IMAGE")]

DEFAULTS = yaml.safe_load((REPOSITORY / "roles/platform/defaults/main.yml").read_text())
SITE = Site(shop.DOMAIN, [{"host": "", "path": "/", "exact": False, "strip": False, "own": True}])
QUESTION = contract.Question(contract.AFTER, "node1")
# The defaults of platform_canary_seconds and platform_canary_requests.
SECONDS, REQUESTS = 60, 20
VISITS_A_SECOND = 8


@pytest.fixture(scope="module")
def running():
    with proxied_release.container() as proxies:
        yield functools.partial(proxied_release.running, proxies)


class Edge:
    """Sends each visitor to one of the ``serving`` releases, and repeats a GET that has failed on another one."""

    def __init__(self, visitors, seed):
        self.visitors, self.chance, self.serving, self.time = visitors, random.Random(seed), [], 0.0

    def send(self, count):
        for request in self.chance.choices(*zip(*self.visitors.items(), strict=True), k=count) if self.visitors else ():
            first, *others = self.chance.sample(self.serving, len(self.serving))
            if first.visit(request) >= 500 and request.method == "GET" and others:
                others[0].visit(request)

    def sleep(self, seconds):
        self.send(int((self.time + seconds) * VISITS_A_SECOND) - int(self.time * VISITS_A_SECOND))
        for release in self.serving * round(4 * seconds):
            release.visit(shop.get("/"), "novacorrente-probe")
        self.time += seconds

    @property
    def clock(self):
        return pages.Clock(lambda: self.time, self.sleep)


def canary(old, new, intent, edge):
    def fetch():
        own, beside = (dataclasses.replace(one.state(), by_page=tables.pages_in(one.tables())) for one in (new, old))
        return app.Snapshot(container.Snapshot(0, ()), own, beside=beside, intent=intent)

    def evaluate(snapshot, _question, earlier):
        seen = contract.Evaluation(enough=app.has_evidence(snapshot, earlier.first, REQUESTS))
        return app.beside_old(seen, snapshot, earlier.first, "node1", SECONDS)

    edge.serving = [old, new]
    return contract.wait_for(fetch, evaluate, QUESTION, contract.Timing(), *edge.clock)


def release(old, new, edge, file, changed=(), names=("old", "new"), beside=True):
    """Returns what has stopped the new release, and all that was said."""
    shown, settings = old.tables(), {"changed": list(changed), "exclude": [], "include": []}
    asked = pages.Old(names[0], old.ask, tables.pages_in(shown), tables.visits_in(shown))
    baseline.write(file, pages.sampled(SITE, asked, names[1], settings, baseline.read(file)))
    stored = baseline.read(file)
    asking = replay.Replay(SITE, stored, new.ask, old.ask if beside else None)
    outcome = pages.replayed(asking, QUESTION, app.WARM_UP, edge.clock)
    if outcome.verdict != contract.PASS:
        assert all(agent.startswith("novacorrente-") for agent, _path, _request in new.seen)
        return REPLAY, outcome.reasons[0].text
    remark = outcome.evaluation.observed["remark"]
    if beside:
        outcome = canary(old, new, stored.intent, edge)
    else:
        edge.serving = [new]
        edge.sleep(10)
        outcome = pages.watched(lambda: tables.pages_in(new.tables()), stored, QUESTION, SECONDS, edge.clock)
    return (GOOD, remark) if outcome.verdict == contract.PASS else (LIVE, outcome.reasons[0].text)


@contextlib.contextmanager
def both(running, case, visitors):
    edge = Edge(visitors, seed=1)
    with running(case.old) as old, running(case.new) as new:
        edge.serving = [old]
        edge.send(600)
        yield old, new, edge


def test_the_gates_here_have_the_defaults():
    assert DEFAULTS["platform_canary_seconds"] == SECONDS and DEFAULTS["platform_canary_requests"] == REQUESTS


@pytest.mark.parametrize("name", CASES)
def test_with_visitors(running, name, tmp_path):
    case = CASES[name]
    with both(running, case, case.visitors) as (old, new, edge):
        found_by, said = release(old, new, edge, tmp_path / "pages.json", case.changed_pages)
    assert found_by == (REPLAY if case.found_by == ANY_REPLAY else case.found_by) and case.said in said, said
    assert "/" not in said.partition("\n")[0] or found_by == GOOD, "the first line is sent to other people"


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if case.found_by in (ANY_REPLAY, GOOD)])
def test_without_visitors(running, name, tmp_path):
    case = CASES[name]
    with both(running, case, {}) as (old, new, edge):
        found_by, said = release(old, new, edge, tmp_path / "pages.json", case.changed_pages)
    assert found_by == (GOOD if case.found_by == GOOD else REPLAY), said
    assert ("No page was compared" in said) == (case.old is shop.ONLY_API)


@pytest.mark.parametrize("seed", range(20))
def test_a_page_that_refuses_some_visitors_anyway_is_awaited(running, seed, tmp_path):
    """Its first refusals by the new release are no suspicion yet, and must not let the canary end early."""
    case = CASES["all tokens are refused"]
    with both(running, case, case.visitors) as (old, new, edge):
        edge.chance.seed(seed)
        assert release(old, new, edge, tmp_path / "pages.json")[0] == LIVE


# Somebody who tries passwords looks the same as a broken login, unless the old release answers them too.
ALONE = [name for name, case in CASES.items() if case.found_by in (LIVE, GOOD) and name != "nobody can log in"]


@pytest.mark.parametrize("name", ALONE)
def test_when_the_old_release_has_stopped(running, name, tmp_path):
    case = CASES[name]
    with both(running, case, case.visitors) as (old, new, edge):
        found_by, said = release(old, new, edge, tmp_path / "pages.json", case.changed_pages, beside=False)
    assert found_by == case.found_by and case.said in said, said


@pytest.mark.parametrize("beside", [True, False])
def test_an_attack_that_begins_with_the_release_does_not_count_against_it(running, beside, tmp_path):
    calm = {request: often for request, often in shop.MIXED.items() if shop.shop(request).status < 400}
    with both(running, CASES["the same release"], calm) as (old, new, edge):
        edge.visitors = {**calm, Request("POST", "/login"): 300, shop.get("/products/77"): 300}
        assert release(old, new, edge, tmp_path / "pages.json", beside=beside) == (GOOD, "")


@pytest.mark.parametrize("name", ["a login for the whole site", "lost product pages", "403 for all orders"])
def test_the_printed_line_lets_a_change_pass_once(running, name, tmp_path):
    case, file = CASES[name], tmp_path / "pages.json"
    with both(running, case, case.visitors) as (old, new, edge):
        line = json.loads(release(old, new, edge, file)[1].rpartition("changed_pages: ")[2])
    with both(running, case, case.visitors) as (old, new, edge):
        assert release(old, new, edge, file, line)[0] == GOOD
    with both(running, case, case.visitors) as (old, new, edge):
        found_by, said = release(old, new, edge, file, line, names=("new", "newer"))
    assert found_by != GOOD and json.loads(said.rpartition("changed_pages: ")[2]) != line


def test_only_common_and_harmless_pages_are_asked_and_with_nothing_of_the_visitor(running, tmp_path):
    anything = shop.changed({"GET /(?!static/).*": shop.page("Done")})
    paths = ["/logout", "/reset/blue-horse", "/files/9f86d081884c7d65", "/orders/7/cancel", "/search?q=secret"]
    visitors = {shop.get(path, shop.SESSION): 1 for path in paths} | {Request("POST", "/orders", shop.SESSION): 1}
    with both(running, shop.Case(GOOD, anything, old=anything), visitors) as (old, new, edge):
        old.visit(shop.get("/publish"))
        edge.visitors = {}
        assert release(old, new, edge, tmp_path / "pages.json")[0] == GOOD
    asked = {(path, request.method, request.cookie) for agent, path, request in new.seen if agent.endswith("replay")}
    assert asked == {(path, "GET", "") for path in ("/", "/search", "/static/app.css", "/static/app.js")}
    assert "secret" not in (tmp_path / "pages.json").read_text()


def test_the_pages_of_visitors_are_known_after_a_release_that_had_none(running, tmp_path):
    case, file = CASES["lost product pages"], tmp_path / "pages.json"
    with both(running, CASES["the same release"], shop.MIXED) as (old, new, edge):
        edge.visitors = {}
        assert release(old, new, edge, file)[0] == GOOD
        with running(case.new) as newer:
            assert release(new, newer, edge, file, names=("new", "newer"))[0] == REPLAY


def test_the_prefix_that_the_edge_takes_off_is_counted_and_sent_again(running):
    site = Site(shop.DOMAIN, [{"host": "", "path": "/shop/", "exact": False, "strip": True, "own": True}])
    with running(shop.shop) as old:
        for _visit in range(3):
            old.visit(shop.get("/about"), **{"X-Forwarded-Prefix": "/shop"})
        settings = {"exclude": [], "include": []}
        chosen, _visits = replay.chosen(site, tables.visits_in(old.tables()), settings, baseline.Baseline())
        answers = replay.sample(site, chosen, old.ask)
    assert [(page.url, page.path) for page in answers] == [
        ("https://shop.test/shop/", "/"),
        ("https://shop.test/shop/about", "/about"),
    ]


@pytest.mark.parametrize("seed", range(4))
def test_fifty_identical_releases_all_pass(running, seed, tmp_path):
    edge, verdicts = Edge(shop.SCANNED if seed == 3 else shop.MIXED, seed), []
    with contextlib.ExitStack() as last:
        old = last.enter_context(running(shop.shop))
        for number in range(50):
            edge.serving = [old]
            edge.send(edge.chance.choice([0, 30, 300]))
            with contextlib.ExitStack() as next_one:
                new = next_one.enter_context(running(shop.shop))
                names = f"r{number}", f"r{number + 1}"
                verdicts.append(release(old, new, edge, tmp_path / "pages.json", names=names))
                last.close()
                old = new
                last.enter_context(next_one.pop_all())
    assert verdicts == [(GOOD, "")] * 50
