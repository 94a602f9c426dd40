# SPDX-License-Identifier: GPL-3.0-or-later
"""The wait for a load balancer, with a server on loopback that speaks only HTTP and answers late."""

import http.server
import threading

from plays import HERE, start_playbook, write_files


class Late(http.server.BaseHTTPRequestHandler):
    statuses = [503, 308]

    def do_GET(self):
        self.send_response(self.statuses.pop(0))
        self.end_headers()


def test_a_late_port_is_waited_for_and_one_that_stays_closed_is_a_warning(tmp_path):
    with http.server.HTTPServer(("127.0.0.1", 0), Late) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        address = f"127.0.0.1:{server.server_port}"
        role = {"name": "novacorrente.platform.probe", "tasks_from": "load_balancer.yml", "rolespec_validate": False}
        settings = {"platform_vip": address, "edge_load_balancer_seconds": 2}
        play = {"hosts": "all", "gather_facts": False, "vars": settings, "tasks": [{"include_role": role}]}
        write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE}}}, "play.yml": [play]})
        process = start_playbook(tmp_path, tmp_path / "play.yml")
        shown = process.communicate(timeout=120)[0]
        server.shutdown()
    assert process.returncode == 0 and Late.statuses == [], shown
    assert f"WARNING: https://{address}/.platform/edge: the load balancer does not lead" in shown, shown
