# SPDX-License-Identifier: GPL-3.0-or-later
"""Which redirects are followed, and which addresses are AAAA records."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import public_names
from ansible_collections.novacorrente.platform.plugins.module_utils._base.https import Answer


@pytest.mark.parametrize(
    ("status", "location", "followed"),
    [
        (301, "https://a.test:443/x?y", "https://a.test:443/x?y"),
        (302, "/login", "http://a.test/login"),
        (201, "/made", ""),
        (301, "https://other.test/", ""),
        (301, "https://a.test:8443/", ""),
        (301, "ftp://a.test/", ""),
        (301, "https://a.test:port/", ""),
        (301, "https://[/", ""),
    ],
)
def test_redirects_are_followed_to_own_names_and_standard_ports(status, location, followed):
    assert public_names.redirected("http://a.test/x", Answer(status, {"location": location}), ["a.test"]) == followed


def test_what_a_resolver_makes_up_is_no_aaaa_record(monkeypatch):
    given = {"::1", "fe80::1%eth0", "::ffff:192.0.2.1", "64:ff9b::c000:201", "2001:db8::1"}
    monkeypatch.setattr(public_names, "resolve", lambda _name, _family: given)
    assert public_names.resolve_ipv6("a.test") == {"2001:db8::1"}
