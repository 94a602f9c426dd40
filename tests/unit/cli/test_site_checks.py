# SPDX-License-Identifier: GPL-3.0-or-later
"""What doctor concludes from a name's records and answers."""

import dataclasses

import pytest
from templates import evaluate

from ansible_collections.novacorrente.platform.plugins.module_utils._base.https import Answer
from corrente import site_checks

OWN6, OTHER6, CLOUDFLARE6 = "2001:db8::1", "2001:db8::9", "2606:4700:3030::1"
SILENCE, LOOP = Answer(problem="unreachable", error="no connection"), Answer(308, problem="loop")


def hop(text):
    return Answer(204, {"x-platform-hop": text})


SITE = site_checks.Site("example.org", {"192.0.2.1"}, hop("https direct"), Answer(200), {})
PROXIED = {"ipv4": {"192.0.2.9"}, "hop": hop("https trusted")}
CLOUDFLARE = {**PROXIED, "ipv4": {"104.21.0.1", "172.67.0.1"}, "ipv6": {CLOUDFLARE6: SILENCE}}
TRUSTS = {"proxies": ["cloudflare"], "takes_ipv6": False}
CASES = {
    "direct": ({}, {}, []),
    "no record": ({"ipv4": set(), "hop": Answer()}, {}, ["warning no address"]),
    "one record is elsewhere": ({"ipv4": {"192.0.2.1", "192.0.2.9"}}, {}, ["warning 192.0.2.9"]),
    "not deployed": ({"hop": SILENCE}, {}, ["warning no connection"]),
    "proxy": (PROXIED, {}, []),
    "unknown proxy": ({**PROXIED, "hop": hop("https untrusted")}, {}, ["warning points at", "fault one visitor"]),
    "Cloudflare": (CLOUDFLARE, TRUSTS, []),
    "Cloudflare by its networks": (CLOUDFLARE, {"proxies": ["172.64.0.0/13"]}, []),
    "Flexible without the setting": ({**CLOUDFLARE, "hop": LOOP}, {}, ["fault not trust", "fault loop"]),
    "Flexible": ({**CLOUDFLARE, "hop": hop("http trusted")}, TRUSTS, ["warning not encrypted"]),
    "strict too early": ({**CLOUDFLARE, "hop": Answer(526)}, TRUSTS, ["fault certificate"]),
    "no header": ({**CLOUDFLARE, "hop": hop("https unnamed")}, TRUSTS, ["warning visitor's address"]),
    "the application loops": ({"page": LOOP}, {}, ["warning loop"]),
    "this machine has no IPv6": ({"ipv6": {OWN6: SILENCE}}, {}, []),
    "IPv6 is off": ({"ipv6": {OWN6: SILENCE}}, {"takes_ipv6": False}, ["fault IPv6 is off"]),
    "IPv6 behind NAT": ({"ipv6": {OTHER6: hop("https direct")}}, {}, []),
    "stale": ({"ipv6": {OTHER6: SILENCE}}, {}, ["fault does not lead"]),
    "left over from Cloudflare": ({"ipv6": {CLOUDFLARE6: SILENCE}}, {}, ["fault does not lead"]),
    "stale beside a proxy": ({**PROXIED, "ipv6": {OTHER6: Answer(404)}}, {}, ["fault does not lead"]),
    "maybe the proxy's": ({**PROXIED, "ipv6": {OTHER6: SILENCE}}, {}, ["warning not be checked"]),
    "no SSH": ({"ipv6": {OWN6: SILENCE}}, {"ipv6": None}, ["warning not be checked"]),
}


@pytest.mark.parametrize(("seen", "settings", "expected"), CASES.values(), ids=CASES)
def test_what_is_reported(seen, settings, expected):
    edge = site_checks.Edge(["192.0.2.1"], {OWN6}, True, [], evaluate("edge", "{{ __platform_cloudflare_networks }}"))
    checks = list(site_checks.evaluate(dataclasses.replace(SITE, **seen), dataclasses.replace(edge, **settings)))
    assert checks
    for check, words in zip([check for check in checks if check.level != "ok"], expected, strict=True):
        level, text = words.split(" ", 1)
        assert check.level == level and text in check.text and check.fix
