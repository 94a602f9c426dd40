# SPDX-License-Identifier: GPL-3.0-or-later
"""A value in the form that another program takes gets one finding, which shows the right form."""

import pytest
from owner_system import System, deployable

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image, spec

HOST, TERMS = "ansible_host: 192.0.2.11,", "tls_acme_terms_agreed: false"
AGREED = {TERMS: "tls_acme_terms_agreed: true"}
LOCAL = {"domain: data.example.org": "domain: data.office.local"}


@pytest.mark.parametrize(
    ("route", "shown"),
    [
        ("books.example.org", "{host: books.example.org}"),
        ("https://Books.example.org/x", "{host: books.example.org, path: /x}"),
        ("*.example.org:443/", '{host: "*.example.org"}'),
        ("api/", "a path such as /api/"),
    ],
)
def test_a_host_name_as_a_route(route, shown):
    (problem,) = spec.parse("web", {"image": "a:1", "hosts": "app", "port": 80, "routes": [route]})[1]
    assert shown in problem.accepted


@pytest.mark.parametrize(
    ("reference", "shown"),
    [
        ("ghcr.io/Team/shop:v6", "only small letters, as in ghcr.io/team/shop:v6"),
        ("registry.test:5000/Shop:RC1", "as in registry.test:5000/shop:RC1"),
        ("Shop", "as in shop"),
        ("https://ghcr.io/team/shop", "is no URL, as in ghcr.io/team/shop"),
        ("shop::1", "not a reference"),
    ],
)
def test_capitals_in_the_name_of_an_image(reference, shown):
    with pytest.raises(image.ImageError, match=shown):
        image.image_of(reference)


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ({HOST: 'ansible_host: "192.0.2.11:2222",'}, ("ansible_host", "ansible_host: 192.0.2.11, ansible_port: 2222")),
        ({HOST: 'ansible_host: "192.0.2.11:22", platform_address: 192.0.2.11,'}, ("ansible_host", "ansible_port: 22")),
        ({HOST: "ansible_host: root@192.0.2.11,"}, ("ansible_host", "ansible_user: root")),
        ({HOST: 'ansible_host: "2001:db8::1", platform_address: 192.0.2.11,'}, None),
        ({TERMS: f"{AGREED[TERMS]}\n    tls_acme_email: Team <team@example.net>"}, ("tls_acme_email", "")),
        ({TERMS: f"{AGREED[TERMS]}\n    tls_acme_email: team@example.net"}, None),
        ({**AGREED, **LOCAL}, ("platform_domain", "tls_acme_directory")),
        (LOCAL, None),
    ],
)
def test_hosts_and_certificates(tmp_path, edits, expected):
    hosts = deployable(tmp_path) / "hosts.yml"
    for old, new in edits.items():
        assert old in hosts.read_text()
        hosts.write_text(hosts.read_text().replace(old, new))
    errors = [each for each in System(hosts.parent).findings() if each.level == "error"]
    assert [each.variable for each in errors] == list(expected[:1] if expected else ())
    assert all(expected[1] in each.fix for each in errors)
