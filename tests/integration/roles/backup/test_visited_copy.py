# SPDX-License-Identifier: GPL-3.0-or-later
"""A release test gives each release of shop_releases.py the verdict that a rollout's replay gives it."""

import contextlib
import socketserver
import threading

import pytest
import shop_releases as shop
from applications import catalog_with
from proxied_release import Handler

from ansible_collections.novacorrente.platform.plugins.module_utils._pages.counts import generalized
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import visits
from ansible_collections.novacorrente.platform.programs.copies import verdict
from ansible_collections.novacorrente.platform.programs.copies.visited import Visited


@contextlib.contextmanager
def listening(path, release):
    with socketserver.UnixStreamServer(str(path), Handler) as server:
        server.release, server.seen = release, []
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield path
        server.shutdown()


@pytest.mark.parametrize("name", [name for name, case in shop.CASES.items() if case.found_by != shop.LIVE])
def test_the_verdict(name, tmp_path):
    case = shop.CASES[name]
    entry = {"image": "shop", "hosts": "app", "port": 80, "routes": ["/"], "changed_pages": list(case.changed_pages)}
    app, pages = spec.parse("shop", entry)[0], []
    for request, often in case.visitors.items():
        if request.method == "GET" and case.old(request).status < 400 and "." not in request.path:
            page = {"pattern": generalized(request.path), "host": shop.DOMAIN, "path": request.path}
            pages.append({**page, "visits": often * 10})
    # The example's preset would have the route /api/.
    catalog, _problems = catalog_with({"shop": entry}, without=["api"], images=())
    visited = Visited(visits.to_ask(app, catalog, shop.DOMAIN, pages))
    found = verdict.Measured("shop", "shop:1", "shop:2")
    with listening(tmp_path / "old", case.old) as old, listening(tmp_path / "new", case.new) as new:
        found.before = {"problem": "", "answers": {}, **visited.of_first(old)}
        found.new = {"problem": "", "answers": {}, **visited.of_later(new)}
    report = verdict.report(found, app["test_release"])
    assert list(verdict.findings(found, app["test_release"])) == ["PAGE_FAILED"] * (case.found_by != shop.GOOD), report
    assert case.found_by == shop.GOOD or case.said in report
