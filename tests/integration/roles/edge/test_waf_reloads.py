# SPDX-License-Identifier: GPL-3.0-or-later
"""A request that an old nginx worker finishes after a reload is checked by the new workers."""

import contextlib

import pytest
from edge_servers import APPS, DOMAIN, docker, release_files, wait_for
from waf_samples import SAMPLES

pytestmark = pytest.mark.servers

STRICT = {"platform_security_profile": "strict", "edge_ban_after": 0}
FILES = APPS["files"]
CHANGES = {
    "no large bodies": ({"apps": {"files": {**FILES, "max_body_mib": 1}}}, 403),
    "another application with other rules": (
        {
            "apps": {"blog": {**FILES, "routes": ["/blog"]}, "files": FILES},
            "edge_waf_applications": {"blog": "detect"},
        },
        403,
    ),
    "no firewall": ({"apps": {"files": FILES}, "edge_waf_mode": "off"}, 200),
}


@pytest.mark.parametrize(("change", "verdict"), CHANGES.values(), ids=list(CHANGES))
def test_a_request_that_began_before_a_reload_gets_its_applications_verdict(make_edge, change, verdict):
    with make_edge(apps={"files": FILES}, **STRICT) as edge, contextlib.ExitStack() as stack:
        nginx = edge.container("nginx")
        edge.load(release_files(**STRICT, **change))
        streams = []
        for query in ("q=harmless", SAMPLES["sql"].query):
            stream = stack.enter_context(edge.connect().sock)
            stream.sendall(f"POST /files?{query} HTTP/1.1\r\nHost: {DOMAIN}\r\nUser-Agent: test\r\n".encode())
            streams.append(stream)
        docker("exec", nginx, "bash", "-c", "kill -HUP 1")
        wait_for("the old worker drains", lambda: "shutting down" in docker("top", nginx))
        for stream in streams:
            stream.sendall(b"Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n")
        assert [int(stream.recv(4096).split()[1]) for stream in streams] == [200, verdict]
