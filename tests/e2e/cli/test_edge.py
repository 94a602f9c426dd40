# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs maintenance and blocked on lab hosts."""

import json
import uuid

import pytest

pytestmark = pytest.mark.long

STARTS = "docker ps -q --filter label=novacorrente.tier | sort | xargs docker inspect -f '{{.Id}} {{.State.StartedAt}}'"


def test_maintenance_restarts_nothing_and_allows_a_rollout(shop):
    def starts():
        return [shop.ssh(STARTS, host=host) for host in ("node1", "node2")]

    usual, before = shop.get("/")[0], starts()
    token = shop.corrente("maintenance", "shop", "link").stdout.split()[0].partition(b"token=")[2].decode()
    try:
        runs = [shop.corrente("maintenance", "shop", "on")]
        status, page = shop.get("/", {"Accept": "text/html"})
        assert status == 503 and "Down for Maintenance" in page
        assert shop.get("/", {"Cookie": f"platform_maintenance_shop={token}"})[0] == usual
        assert starts() == before
        shop.assert_converged()
        runs.append(shop.corrente("restart", "shop"))
        assert shop.get("/")[0] == 503
        before = starts()
    finally:
        off = shop.corrente("maintenance", "shop", "off")
    assert (shop.get("/")[0], starts()) == (usual, before)
    for run in (*runs, off):
        assert b"Measured from its first success on: shop" not in run.stdout
    for run in (*runs, off, shop.corrente("logs", "edge", "--since", "1h")):
        assert token.encode() not in run.stdout + run.stderr


def test_blocked_names_the_rule_and_the_exclusion(shop):
    request = uuid.uuid4().hex
    assert shop.get("/search?q=%3Cscript%3Eprivate", {"X-Request-ID": request})[0] == 403
    shown = shop.corrente("blocked", request).stdout.decode()
    assert "- {application: shop, path: /search, rules: [100], targets: ['ARGS:q']," in shown and "private" not in shown
    listed = json.loads(shop.corrente("blocked", "--since", "10m", "--json").stdout)
    assert [row["kind"] for row in listed if row["request_id"] == request] == ["waf"]
    assert b"has no request" in shop.corrente("blocked", uuid.uuid4().hex, status=1).stderr
