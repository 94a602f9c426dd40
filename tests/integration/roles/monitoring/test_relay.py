# SPDX-License-Identifier: GPL-3.0-or-later
"""The collector passes on the metrics of a worker's containers."""

from __future__ import annotations

import http.server
import threading
import types

import pytest
from applications import catalog_with

from ansible_collections.novacorrente.platform.programs.watch import collector, engine

SERVED = b'process_open_fds 3\nsent_total{tier="gold"} 7\n'


class Worker(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(self.server.statuses.pop(0))
        self.end_headers()
        self.wfile.write(SERVED)


def container(tier, project, service):
    labels = {engine.TIER: tier, engine.PROJECT: project, engine.SERVICE: service}
    networks = {"default": {"IPAddress": "127.0.0.1"}}
    return {"Config": {"Labels": labels}, "State": {"Status": "running"}, "NetworkSettings": {"Networks": networks}}


@pytest.mark.parametrize(
    ("statuses", "expected"),
    [([200, 200, 200], ["a1", "a2", "b1"]), ([200, 503, 200], ["a1", "b1"]), ([503, 503, 503], [])],
)
def test_each_slot_and_replica_has_series_of_its_own(statuses, expected):
    places = ["mail a app", "mail a app2", "mail a proxy", "mail b app", "other a app"]
    docker = types.SimpleNamespace(members=lambda: [container(*place.split()) for place in places])
    with http.server.HTTPServer(("127.0.0.1", 0), Worker) as server:
        server.statuses = list(statuses)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        catalog, _problems = catalog_with({"mail": {"metrics_port": server.server_port, "replicas": 2}})
        settings = {"root": "", "address": "", "tiers": {"mail": catalog["mail"]["collector"]}}
        *samples, up = collector.sources_of(settings, docker)[1].samples()
        server.shutdown()
    labels = [{"tier": "mail", "exported_tier": "gold", "project": slot, "replica": n} for slot, n in expected]
    assert samples == [("sent_total", 7, each) for each in labels]
    assert up == ("platform_collector_up", bool(expected), {"tier": "mail"})
