# SPDX-License-Identifier: GPL-3.0-or-later
"""Which lines of the edge's log become requests of a release test, and what their answers mean."""

import collections
import json
import random
import string
import uuid

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._pages import choice, edge_log
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.site import Site
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import copy_keys
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import visits
from ansible_collections.novacorrente.platform.programs.copies import verdict

ROUTES = [
    {"host": host, "path": path, "own": own, "strip": path == "/old/", "exact": False}
    for host, path, own in [("", "/", 1), ("", "/blog", 0), ("", "/old/", 1), ("*.b.org", "/", 1), ("c.b.org", "/", 0)]
]
VISIT = {"method": "GET", "status": 200, "upstream_status": "200", "agent": "Firefox", "host": "a.org"}


def asked(paths, settings=True, **entry):
    settings = copy_keys.test_release(settings)
    log = "\n".join(json.dumps({**VISIT, "path": path, **entry}) for path in paths)
    pages = (choice.page_of(each, ROUTES, settings) for each in edge_log.entries_in(log))
    found = choice.most_visited(collections.Counter(filter(None, pages)), settings["pages"])
    joined = visits.joined([*found, *found], settings["pages"])
    return [Site("a.org", ROUTES).target_of(page["url"]).inner_path for page in joined]


@pytest.mark.parametrize(
    "path",
    ["/", "/api/v2/orders/1234", "/blogger", "/news/2026-12-31-a-new-year/", "/wiki/Caf%C3%A9", "/login"],
)
def test_an_ordinary_page_is_asked(path):
    assert asked([path]) == [path]


@pytest.mark.parametrize(
    "path",
    [
        *("/verify/123456", "/password_reset/blue-horse", "/s/abcde", "/api_key/abc", "/a/%74oken/abc", "/logout"),
        *("/cart;jsessionid=1", "/files/123456789012", "/users/ana@example.org", "/app.css", "/blog/1", "/a b"),
    ],
)
def test_other_paths_are_not(path):
    assert asked([path]) == []


@pytest.mark.parametrize("letters", [string.ascii_letters + string.digits + "-_", "0123456789abcdef", "abcdefghijklm"])
def test_no_random_token_passes(letters):
    chance = random.Random(1)
    for _number in range(2000):
        token, number = "".join(chance.choices(letters, k=20)), uuid.UUID(int=chance.getrandbits(128))
        assert asked([f"/files/{token}", f"/{number}/view"]) == asked(["/"], host=f"{token}.b.org") == []
        assert asked(["/"], query=f"page=2&sort=&next={token}") == ["/?page=2"]


@pytest.mark.parametrize(
    "entry",
    [
        {"method": "POST"},
        {"status": 404},
        {"upstream_status": ""},
        {"agent": "novacorrente-probe"},
        {"host": "c.b.org"},
    ],
)
def test_only_what_the_application_has_answered_a_visitor_counts(entry):
    assert asked(["/"], **entry) == [] and asked(["/"], host="d.b.org") == ["/"]


def test_each_pattern_has_its_most_visited_path():
    people = [f"/people/na{letter}/posts" for letter in string.ascii_lowercase]
    found = asked(["/old/about", "/orders/1", "/orders/2", "/orders/2", *people])
    assert found == [people[3], "/orders/2", "/about", *people[:3]]


def test_the_settings():
    paths = ["/reports/1", "/items/9f86d081", "/items/9f86d081", "/a", "/b"]
    assert asked(paths, {"exclude": ["/reports/*"], "include": ["/items/*"], "pages": 2}) == ["/items/9f86d081", "/a"]


def checked(status, size=1000):
    answer = {"status": status, "seconds": 0.1, "problem": "" if 0 < status < 400 else "bad", "size": size}
    return {"problem": "", "answers": {}, "visited": {"/a": answer}}


@pytest.mark.parametrize(
    ("before", "new", "after", "codes", "line"),
    [
        (200, (500,), 200, ["PAGE_FAILED"], "GET /a: status 200 -> 500"),
        (302, (404,), 302, ["PAGE_FAILED"], "302 -> 404"),
        (200, (429,), 200, [], "200 -> 429"),
        (200, (200, 10), 200, [], "1000 -> 10 bytes"),
        (500, (500,), 500, [], "1 that the old release fails in the copy: GET /a: bad"),
        (200, (200,), 0, ["ROLLBACK_UNSAFE"], "the old release fails GET /a"),
    ],
)
def test_the_verdict(before, new, after, codes, line):
    found = verdict.Measured("a", "a:1", "a:2", before=checked(before), new=checked(*new), after=checked(after))
    limits = copy_keys.test_release(True)
    assert list(verdict.findings(found, limits)) == codes and line in verdict.report(found, limits)
