# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications join a preview, and under which host names."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import frontends, previews

DOMAIN, HOST = "example.org", "cart.preview.test"
API = {"routes": [{"host": "api.example.org"}], "uses": ["postgresql"], "copies": {"mask": False}}
PAGES = {"routes": [{"host": "app.example.org"}]}
BUILT = {"build": {"args": {"API": "https://api.example.org"}}}


def read(**entries):
    keys = {*spec.SHAPING, *frontends.KEYS}
    given = {"image": "a:1", "hosts": "app", "port": 80}
    return {name: spec.parse(name, {**given, **entry}, keys)[0] for name, entry in entries.items()}


@pytest.mark.parametrize(
    ("api", "pages", "joins"),
    [
        ({}, {}, False),
        ({}, BUILT, True),
        ({}, {"env": {"API": "https://api.${platform.domain}/v1"}}, True),
        ({}, {"env": {"API": "https://api.example.org.br"}}, False),
        ({}, {"uses": ["api"]}, True),
        ({"routes": ["/api/"]}, {"routes": ["/"]}, True),
        ({"env": {"CORS": "http://localhost,https://app.example.org"}}, {}, True),
        ({}, {**BUILT, "uses": ["postgresql"]}, False),
        ({}, {**BUILT, "uses": {"redis": {"url": "rediss://u:p@cache.example"}}}, False),
        ({}, {**BUILT, "volumes": {"uploads": "/uploads"}}, False),
        ({}, {**BUILT, "routes": []}, False),
        ({"copies": {"mask": False, "frontends": []}}, BUILT, False),
        ({"copies": {"mask": False, "frontends": "pages"}}, {}, True),
    ],
)
def test_a_frontend_has_no_data_and_belongs_to_the_application(api, pages, joins):
    assert previews.chosen(read(api=API | api, pages=PAGES | pages), "", DOMAIN) == ["api", *["pages"] * joins]


@pytest.mark.parametrize("wanted", ["", "api", "pages"])
@pytest.mark.parametrize("copies", [{}, {"mask": False}])
def test_a_frontend_is_not_shown_without_its_backend(wanted, copies):
    assert previews.chosen(read(pages=PAGES | BUILT | {"copies": copies}, api=API), wanted, DOMAIN) == ["api", "pages"]


def test_the_backend_is_asked_for_its_mask():
    with pytest.raises(Problem, match=r"platform_apps\.api\.copies\.mask"):
        previews.chosen(read(pages=PAGES | BUILT, api=API | {"copies": {}}), "pages", DOMAIN)


def test_an_application_with_data_cannot_be_named_as_a_frontend():
    apps = read(api=API | {"copies": {"mask": False, "frontends": ["blog"]}}, blog=API | {"copies": {}}, pages=PAGES)
    with pytest.raises(Problem, match=r"copies.frontends \('blog'\) cannot be a frontend.*: pages"):
        previews.chosen(apps, "api", DOMAIN)


@pytest.mark.parametrize(
    ("api", "pages", "expected"),
    [
        (API["routes"], PAGES["routes"], {"cart": ["api.example.org"], "cart--my-pages": ["app.example.org"]}),
        (["/api/"], ["/"], {"cart": ["example.org"]}),
        ([], ["/", {"host": "www.example.org"}], {"cart": [], "cart--my-pages": ["example.org", "www.example.org"]}),
        (
            API["routes"],
            ["/", {"host": "b.example.org", "path": "/b/"}],
            {"cart": ["api.example.org"], "cart--my-pages": ["example.org"], "cart--my-pages2": ["b.example.org"]},
        ),
    ],
)
def test_each_host_name_of_production_has_one_in_the_preview(api, pages, expected):
    sites = frontends.sites_of(list(read(api={"routes": api}, my_pages={"routes": pages}).values()), DOMAIN, HOST)
    assert {site.host.removesuffix(".preview.test"): site.originals for site in sites} == expected


def test_a_label_is_never_too_long_for_dns():
    apps = read(api=API, **{"p" * 32: PAGES})
    assert len(frontends.sites_of(list(apps.values()), DOMAIN, f"{'n' * 32}.test")[1].host.partition(".")[0]) <= 63
