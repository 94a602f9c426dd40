# SPDX-License-Identifier: GPL-3.0-or-later
"""Exclusions for paths and fields of real sites, from the log of real nginx and ModSecurity and back into them."""

import json
import urllib.parse
from unittest import mock

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.refusals import Policy, refusals
from ansible_collections.novacorrente.platform.programs.ops import blocked

pytestmark = pytest.mark.servers

SCRIPT = "<script>alert(1)</script>"
SETTINGS = {"platform_security_profile": "standard", "edge_waf_mode": "block"}
# A client that sends the same ID with each request.
HEADERS = {"X-Request-ID": "always-the-same"}
FIELDS = {
    "/shop/promoções/busca": "descrição",
    "/shop/promoções/busca/avançada": "título",
    "/shop/@maria": "q",
    "/shop/c++/Special:Search": "form:texto",
    "/shop/meus arquivos/50%": "nome completo (%)",
    "/shop/[a]/d'água": "user[endereço]",
    '/shop/{a};"b"\\': "ctl00$a,b|c/d='e'+@",
    "/shop/" + "поиск" * 30: "検索",
    b"/shop/promo\xe7\xf5es": b"descri\xe7\xe3o",
    "/files/anotações": "descrição",
}


def get(edge, path, field):
    query = urllib.parse.urlencode({field: SCRIPT})
    return edge.ask(f"{urllib.parse.quote(path, safe='/@+:[]')}?{query}", headers=HEADERS).status


def post(edge, path, field):
    headers = {**HEADERS, "Content-Type": "application/json"}
    return edge.ask(urllib.parse.quote(path), "POST", json.dumps({field: SCRIPT}), headers).status


def upload(edge, path, field):
    """Its body goes around ModSecurity, and another server checks its query."""
    query = urllib.parse.urlencode({field: SCRIPT})
    return edge.ask(f"{urllib.parse.quote(path)}?{query}", "PUT", iter([b"a"]), HEADERS).status


def proposed(edge):
    edge.events(edge.ask("/shop").headers["X-Request-ID"])
    containers = [{"service": name, "id": edge.container(name)} for name in edge.services]
    with mock.patch.object(blocked, "members", return_value=containers):
        found = refusals(blocked.blocked(0, "")["lines"], [], Policy([], 600))
    assert [each.warnings for each in found] == [[]] * len(found), found
    return [yaml.safe_load("\n".join(each.allow["edge_waf_exclusions"])) for each in found]


def test_a_proposed_exclusion_allows_its_field_on_its_path_and_no_more(make_edge):
    requests = [(get, path, field) for path, field in FIELDS.items()]
    requests += [(post, "/wiki/páginas", "conteúdo"), (upload, "/files/vídeos", "legenda é")]
    with make_edge(**SETTINGS) as edge:
        assert {ask(edge, path, field) for ask, path, field in requests} == {403}
        found = proposed(edge)
        assert [len(each) for each in found] == [1] * len(requests), found
        exclusions = [each[0] for each in found]
        assert (exclusions[0]["path"], exclusions[0]["targets"]) == ("/shop/promoções/busca", ["ARGS:descrição"])
        assert "alert" not in edge.log()

        exclusions.append({"application": "blog", "targets": ["ARGS:comentário"], "reason": "All rules and paths."})
        limits = [{"application": "shop", "path": "/shop/exportação", "rate": 1, "per": "minute", "burst": 0}]
        edge.reload(**SETTINGS, edge_waf_exclusions=exclusions, edge_limits=limits)
        for ask, path, field in requests:
            other = b"s" if isinstance(path, bytes) else "s"
            statuses = ask(edge, path, field), ask(edge, path + other, field), ask(edge, path, field + other)
            assert statuses == (200, 403, 403), (path, field)
        assert get(edge, "/shop/promoções/busca/avançada", "descrição") == 200
        assert get(edge, "/shop/promoções/busca", "título") == 403
        assert get(edge, "/shop/a\n/shop/promoções/busca", "descrição") == 403
        assert get(edge, "/shop/promoções/busca/../../a", "descrição") == 403
        assert [ask(edge, "/blog/a", "comentário") for ask in (get, post)] == [200, 403]
        assert [edge.ask("/shop/exporta%C3%A7%C3%A3o").status for _try in range(2)] == [200, 429]
