# SPDX-License-Identifier: GPL-3.0-or-later
"""Real nginx and HAProxy in front of members that get no processor: their kernel still accepts connections."""

import concurrent.futures
import contextlib
import threading
import time

import edge_servers
import ports
import pytest
from authority import Authority

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._haproxy.client import Haproxy

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not edge_servers.IMAGE, reason="needs EDGE_IMAGE")]


class Member(edge_servers.Backend):
    def __init__(self, authority):
        super().__init__(("127.0.0.1", ports.free_ports(1)[0]), edge_servers.Echo)
        self.context, self.running = authority.leaf("a1", "a2").server_context(), threading.Event()
        self.running.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, client_address):
        self.running.wait()
        super().finish_request(request, client_address)

    def __exit__(self, *_exception):
        self.running.set()
        self.shutdown()
        self.server_close()


class Site:
    """All servers of the application lead to ``member``."""

    def __init__(self, authority, member, edge):
        self.authority, self.member, self.edge = authority, member, edge
        self.haproxy = Haproxy(str(edge.home / "run/haproxy/admin.sock"), Journal(str(edge.home)))

    def up(self):
        return {name for name, server in self.haproxy.servers().items() if name.startswith("app_shop/") and server.up}

    def wait_until_up(self, names):
        edge_servers.wait_for(f"only {names} are up", lambda: self.up() == names)


@pytest.fixture
def site(tmp_path):
    authority = Authority(tmp_path)
    with contextlib.ExitStack() as stack:
        member = stack.enter_context(Member(authority))
        edge = stack.enter_context(edge_servers.Edge(tmp_path / "edge", authority, member.server_address[1]))
        yield Site(authority, member, edge)


def test_no_request_fails_while_all_members_stall_for_ten_seconds(site):
    with concurrent.futures.ThreadPoolExecutor(30) as pool:
        site.member.running.clear()
        threading.Timer(10, site.member.running.set).start()
        answers = []
        for method in ("GET", "POST") * 13:
            answers.append(pool.submit(site.edge.ask, "/shop", method, b"" if method == "POST" else None))
            time.sleep(0.5)
        assert [answer.result().status for answer in answers] == [200] * 26


def test_a_slow_member_leaves_while_another_one_answers(site):
    kept = min(site.up())
    with Member(site.authority) as other:
        site.edge.tell_haproxy(f"set server {kept} addr 127.0.0.1 port {other.server_address[1]}")
        site.member.running.clear()
        site.wait_until_up({kept})
        assert site.edge.ask("/shop").status == 200


@pytest.mark.rare
def test_members_that_hang_are_marked_down_in_the_end_and_a_drained_one_stays_drained(site):
    drained, *others = sorted(site.up())
    site.haproxy.drain([drained], "test")
    site.member.running.clear()
    site.wait_until_up(set())
    assert site.edge.ask("/shop").status == 503
    site.member.running.set()
    site.wait_until_up({*others})
    assert site.haproxy.drained() == {drained}
