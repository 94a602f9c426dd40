# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import re
import ssl
import typing as t
import urllib.request

import checks

if t.TYPE_CHECKING:
    from testinfra.host import Host

testinfra_hosts = ["ansible://frontend"]

Containers = dict[str, dict[str, t.Any]]
Value = t.Callable[[str], t.Any]


def test_member_is_confined(host: Host, value: Value, containers: Containers, secrets: dict[str, str]) -> None:
    assert set(containers) == {"app", "proxy"}
    checks.assert_confined(containers)
    checks.assert_current_release(host, value("platform_root"), "frontend", containers)
    checks.assert_no_secret(containers, secrets)


def test_the_edge_serves_the_page_and_its_script(value: Value) -> None:
    tls = ssl.create_default_context(cadata=value("platform_ca_certificate"))
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
    site = f"https://{value('platform_vip')}"
    with opener.open(f"{site}/", timeout=10) as page:
        script = re.search(r'<script[^>]* src="(/[^"]+)"', page.read().decode())
    assert script
    with opener.open(site + script[1], timeout=10) as answer:
        assert "javascript" in answer.headers["Content-Type"]
