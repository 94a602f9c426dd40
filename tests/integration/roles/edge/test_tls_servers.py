# SPDX-License-Identifier: GPL-3.0-or-later
"""The audit's TLS check against the real nginx."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host.audit import tls_findings

pytestmark = pytest.mark.servers


@pytest.mark.parametrize(("profile", "outside"), [("basic", ["X448", "secp521r1"]), ("hardened", [])])
def test_the_hardened_profile_meets_the_intermediate_one(make_edge, profile, outside):
    with make_edge(platform_security_profile=profile) as edge:
        for port in (edge.ports[8443], edge.ports[8404]):
            assert [each["check"] for each in tls_findings("127.0.0.1", port)] == [f"tls {port} {name}" for name in outside]
        assert [each["check"].split()[-1] for each in tls_findings("127.0.0.1", edge.ports[8080])] == ["handshake"]
