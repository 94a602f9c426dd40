# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs blocked and maintenance, without hosts."""

import ipaddress
import json
from unittest import mock

import pytest
from applications import catalog_with
from click.testing import CliRunner

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.refusals import Policy, refusals
from ansible_collections.novacorrente.platform.programs.ops.blocked import KEPT_REQUESTS, selected
from corrente.commands import blocked, maintenance
from corrente.errors import Failure
from corrente.layout import Host, Layout, Tier

REQUEST = {"time": "1970-01-01T01:00:00+00:00", "request_id": "abcdefgh", "client": "192.0.2.1", "path": "/a/7"}
MATCH = '{"waf":"match","request_id":"abcdefgh","rule":100,"target":"ARGS:q"}'


def line(status, upstream="", **more):
    event = {**REQUEST, "status": status, "upstream_status": upstream, "application": "shop", **more}
    return json.dumps(event, separators=(",", ":"))


def log_of(lines, request_id=""):
    return selected([(0, "nginx", text) for text in lines], [], request_id)


@pytest.mark.parametrize(
    ("text", "bans", "kinds"),
    [
        (line(403, "403"), [], []),
        (line(413, "413"), [], []),
        (line(503), [], []),
        (line(429, refused="connections"), [], ["connections"]),
        (line(429, "429"), [(3600.5, "::ffff:192.0.2.1")], ["ban"]),
        (line(429, "429"), [(2999, "192.0.2.1"), (3601, "192.0.2.1"), (3600, "192.0.2.2")], []),
    ],
)
def test_only_the_edges_own_refusals_count(text, bans, kinds):
    assert [each.kind for each in refusals([text], bans, Policy([], 600))] == kinds


def test_a_flood_hides_no_blocked_request_and_a_path_stays_text():
    log = log_of([MATCH, line(403, refused="waf", path="/a/{{x}}\x1b[8m\n"), *[line(429)] * (KEPT_REQUESTS + 1)])
    shown = blocked.report(refusals(log["lines"], [], Policy([], 600)))
    assert log["cut"] and f"{KEPT_REQUESTS - 1} more like it" in shown and "\x1b" not in shown
    assert "- {application: shop, path: '/a/%7B%7Bx%7D%7D%1B[8m%0A', rules: [100], targets: ['ARGS:q']," in shown


def shown_for(*lines):
    return blocked.report(refusals(log_of(lines)["lines"], [], Policy([], 600)))


def test_a_request_in_portuguese_gets_a_narrow_exclusion():
    match = MATCH.replace("ARGS:q", r"ARGS:descri\\xc3\\xa7\\xc3\\xa3o")
    shown = shown_for(match, line(403, refused="waf", path="/promo%C3%A7%C3%B5es/busca"))
    assert "path: /promoções/busca, rules: [100], targets: ['ARGS:descrição']" in shown and "Warning" not in shown


@pytest.mark.parametrize(
    ("path", "target", "said"),
    [
        ("/", "ARGS:q", "Warning: This covers every path of shop"),
        ("/a/7/edit", "ARGS:q", "Warning: This covers every path below /a,"),
        ("/a/" + "x" * 900, "ARGS:q", "Warning: This covers every path below /a, because the rest is longer"),
        ("/a", "", "Warning: This turns 100 off for the whole request"),
        ("/" + "x" * 900, "ARGS:q", "The path is longer than the 800 bytes"),
    ],
    ids=["root", "identifier", "long end", "no field", "long start"],
)
def test_an_exclusion_is_never_silently_wider_than_its_request(path, target, said):
    shown = shown_for(MATCH.replace("ARGS:q", target), line(403, refused="waf", path=path))
    assert said in shown and ("edge_waf_exclusions" in shown) == said.startswith("Warning")


def test_requests_with_one_id_keep_their_own_matches():
    first, second = (line(403, refused="waf", path=path) for path in ("/a", "/b"))
    shown = shown_for(MATCH, first, MATCH.replace("100", "110"), second)
    assert "path: /a, rules: [100]," in shown and "path: /b, rules: [110]," in shown


def test_an_address_is_compared_only_with_its_own_bans():
    bans = [(3000 + number, f"198.51.100.{number}") for number in range(200)]
    with mock.patch("ipaddress.ip_address", wraps=ipaddress.ip_address) as parsed:
        assert refusals([line(429, "429")] * 200, bans, Policy([], 600)) == []
    assert parsed.call_count == 400


@pytest.fixture(autouse=True)
def inventory(monkeypatch):
    project = mock.Mock(command=str)
    values = {"edge_limits": [], "edge_ban_seconds": 600, "platform_domain": "a.test", "platform_app_secret": "s"}
    made = mock.Mock(value=lambda name, **_where: values[name])
    for verb in (blocked, maintenance):
        monkeypatch.setattr(verb, "Inventory", lambda *_project, **_options: made)
    monkeypatch.setattr("corrente.project.chosen", lambda: project)
    return made


@pytest.mark.parametrize(
    ("words", "hosts", "status", "said"),
    [
        (["--json"], ["up"], 0, '"kind": "waf"'),
        ([], ["down", "up"], 1, "rule 100 (script) in ARGS:q"),
        (["accepted"], ["up"], 0, "had the status 200"),
        (["not-there"], ["up"], 1, "has no request not-there"),
        (["a b"], ["up"], 2, "It is 'a b'"),
        (["--since", "soon"], ["up"], 2, "It is 'soon'"),
    ],
)
def test_blocked(monkeypatch, words, hosts, status, said):
    def ask(remote, _program, _verb, since, request_id):
        if remote.host.name == "down":
            raise Failure("SSH cannot reach it")
        return log_of([MATCH, line(403, refused="waf"), line(200, "200", request_id="accepted")], request_id)

    layout = Layout({name: Host(name, [], "") for name in hosts}, {"edge": Tier("edge", hosts)})
    monkeypatch.setattr(blocked, "layout_of", lambda _project: layout)
    monkeypatch.setattr(blocked.Remote, "ask", ask)
    done = CliRunner().invoke(blocked.blocked_command, words)
    assert done.exit_code == status and said in done.output


@pytest.mark.parametrize(
    ("words", "status", "edits"),
    [("shop on", 0, ["set"]), ("shop off", 0, ["unset"]), ("shop link", 0, []), ("mail on", 1, [])],
)
@pytest.mark.parametrize("has_switch", [True, False])
def test_maintenance_prints_the_token_only_when_asked(monkeypatch, inventory, words, status, edits, has_switch):
    monkeypatch.setattr(maintenance.page_switch, "apply", lambda *_given: has_switch)
    inventory.catalog = catalog_with({"shop": {"port": 80, "routes": ["/shop"]}, "mail": {}})[0]
    with mock.patch.object(maintenance, "Entries") as entries, mock.patch("corrente.changes.apply") as apply:
        done = CliRunner().invoke(maintenance.maintenance_command, words)
    assert (done.exit_code, apply.call_count) == (status, 0 if has_switch else len(edits))
    assert [call[0] for call in entries().method_calls] == edits
    assert ("token=" in done.output) == words.endswith("link")
    assert all(call.kwargs["__validate_as_deployed"] == words.endswith("on") for call in apply.call_args_list)
