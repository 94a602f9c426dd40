# SPDX-License-Identifier: GPL-3.0-or-later
"""What the comparison of releases reads: pages, redirects, the proxy's tables, the edge's log and its own file."""

import json
import math

import pytest
import shop_releases as shop
from hypothesis import given, settings
from hypothesis import strategies as st
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.module_utils._base.https import Answer
from ansible_collections.novacorrente.platform.plugins.module_utils._pages import (
    baseline,
    counts,
    edge_log,
    live,
    tables,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.browser import NOWHERE, PAGE, Browser, Visit
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.counts import Count
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.differences import Asked
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.intent import Intent
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.markup import Markup
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.site import Site

ROUTES = [("", "/app/", True), ("", "/other", False), ("*.shop.test", "/", True)]
SITE = Site(
    shop.DOMAIN,
    [{"host": h, "path": p, "own": own, "exact": False, "strip": p == "/app/"} for h, p, own in ROUTES],
)
PARTS = [
    "<script src=",
    "<link rel=stylesheet href=",
    "<base href=",
    "<![x",
    "<style>",
    ">",
    '"',
    "//",
    "[",
    ":9x",
    "é",
]
TEXTS = st.lists(st.sampled_from([*PARTS, "http://", "shop.test", "/app/", "..", "\n", " ", "\0", "@"])).map("".join)


def visit(answers):
    """Visits the first page of an application that has ``answers`` by path. Returns the visit and the requests."""
    asked = []

    def ask(target, _headers):
        asked.append(target)
        return answers.get(target.inner_path, Answer(404))

    return Browser(SITE, ask).visit("https://shop.test/app/"), asked


@pytest.mark.parametrize(
    ("location", "end", "requests"),
    [
        ("home", PAGE, 2),
        ("http://shop.test/app/home#top", PAGE, 2),
        ("https://ana.shop.test/home", PAGE, 2),
        ("/other/page", PAGE, 1),
        ("https://example.org:8443/", PAGE, 1),
        ("shop-app://open", PAGE, 1),
        ("/home", NOWHERE, 1),
        ("https://shop.test:8080/app/home", NOWHERE, 1),
        ("http://backend:8000/", NOWHERE, 1),
        ("http://172.18.0.5/", NOWHERE, 1),
        ("http://[broken/", NOWHERE, 1),
        ("missing", NOWHERE, 2),
    ],
)
def test_a_redirect_is_followed_only_within_the_application(location, end, requests):
    found, asked = visit({"/": Answer(302, {"location": location}), "/home": Answer(200, body=b"home")})
    assert (found.end, len(asked)) == (end, requests)


def test_no_message_has_the_query_or_the_login_of_a_redirect():
    found, _asked = visit({"/": Answer(302, {"location": "http://ana:secret@localhost/back?token=secret"})})
    assert found.end == NOWHERE and "secret" not in found.text


@settings(max_examples=300)
@given(TEXTS, st.sampled_from([200, 302]))
def test_any_page_or_location_leads_only_to_valid_requests_for_the_application(text, status):
    _found, asked = visit({"/": Answer(status, {"content-type": "text/html", "location": text}, text.encode())})
    assert all(SITE.has_name(each.host) and each.path.isascii() and each.path.isprintable() for each in asked)
    assert not any(" " in each.path for each in asked)


@pytest.mark.parametrize(
    ("text", "files", "is_empty"),
    [
        ("<title>Shop</title><style>p {}</style><body> </body>", [], True),
        ("<div id=app></div><script type=module src=a.js></script>", ["https://a.test/x/a.js"], False),
        ('<base href="/b/"><link rel="Stylesheet" href=" c.css#1 ">Text', ["https://a.test/b/c.css"], False),
        ("<link rel=icon href=a.ico><script src='data:,'></script><!-- <script src=b.js> -->", [], False),
    ],
)
def test_what_a_page_names(text, files, is_empty):
    page = Markup(text, "https://a.test/x/")
    assert (list(page.files), page.is_empty) == (files, is_empty)


@given(st.dictionaries(st.from_regex(r"[!-~]{1,40}", fullmatch=True), st.integers(0, 2**32 - 1), max_size=5))
def test_the_visits_of_any_paths_are_read(visits):
    rows = [f"0x1: key={key} use=0 exp=1 shard=0 gpc0={count}\r\n" for key, count in visits.items()]
    assert tables.visits_in("# table: app, type: string\n\n# table: visits, type: string\r\n" + "".join(rows)) == visits


def test_the_proxy_has_the_same_expressions():
    template = (REPOSITORY / "roles/app/templates/release/config/proxy/inbound.cfg.j2").read_text()
    assert counts.LOGIN.pattern in template and counts.IDENTIFIER.pattern in template


def test_the_edge_log_gives_the_counts_of_visitors():
    def line(path, status, agent="Firefox", upstream="200"):
        entry = {"method": "GET", "host": "shop.test", "path": path, "status": status, "agent": agent}
        return json.dumps({**entry, "upstream_status": upstream})

    own = [line("/app/orders/7", 200), line("/app/orders/8", 404), line("/app/orders/9", 502), line("/app/", 499)]
    others = [line("/other", 404), line("/app/", 403, upstream=""), line("/app/", 500, "novacorrente-probe")]
    entries = edge_log.entries_in("\n".join([*own, "2027/01/01 [error] a line of nginx", "7", '{"waf": 1}', *others]))
    assert edge_log.summary(entries) == {"requests": 6, "errors": 1, "refusals": 3}
    pages, visits = edge_log.of_application(entries, SITE)
    assert (pages, visits) == ({"GET:/orders/*": (3, 1, 1), "GET:/": (1, 0, 0)}, {"shop.test/app/orders/7": 1})


def test_a_baseline_is_stored_whole_and_for_root_alone(tmp_path):
    answers = {
        Asked("https://a.test/", "/", 3, True): Visit(PAGE, "status 200", "u", kinds=[], own_kinds=[], lost=["a"]),
    }
    stored = baseline.Baseline("a", "b", {"GET:/": Count(3, 2, 1)}, answers, 9, Intent(["/a"], ["/b"]), 5)
    baseline.write(tmp_path / "file", stored)
    assert baseline.read(tmp_path / "file") == stored and (tmp_path / "file").stat().st_mode & 0o77 == 0
    (tmp_path / "file").write_text("{")
    assert baseline.read(tmp_path / "file") == baseline.read(tmp_path / "none") == baseline.Baseline()


def test_the_chance_is_that_of_fishers_tea_test():
    assert math.isclose(live.chance(Count(4, 0, 4), Count(4, 0, 0)), 1 / 70)
    assert math.isclose(live.chance(Count(4, 0, 3), Count(4, 0, 1)), 17 / 70)
