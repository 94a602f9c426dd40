# SPDX-License-Identifier: GPL-3.0-or-later
"""A real edge holds requests, and then gives them to another one."""

import concurrent.futures
import os

import pytest

pytestmark = pytest.mark.servers


def test_held_requests_reach_the_other_edge_with_their_client_also_after_a_reload(make_edge):
    with make_edge() as old, make_edge() as new, concurrent.futures.ThreadPoolExecutor() as pool:
        os.link(new.home / "run/api/haproxy.sock", old.home / "run/api/moved.sock")
        old.tell_haproxy("move hold")
        held = pool.submit(old.ask, "/shop/cart", "POST", b"a" * 100_000, client="127.0.0.9")
        assert concurrent.futures.wait([held], 2).not_done and old.plain(8081, "/edge-live") == 200
        (old.home / "run/haproxy/move").write_text("forward\n")
        old.tell_haproxy("move forward")
        assert held.result(30).status == 200 and b"127.0.0.9" in held.result().body

        old.reload()
        new.tell_haproxy("move hold")
        held = pool.submit(old.ask, "/shop/cart")
        assert concurrent.futures.wait([held], 2).not_done
        new.tell_haproxy("move serve")
        assert held.result(30).status == 200
