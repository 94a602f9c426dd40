# SPDX-License-Identifier: GPL-3.0-or-later
"""The firewall of the profile standard, with real nginx, ModSecurity and rules. EDGE_RULE_SET names a release archive of the Core Rule Set 4."""

from __future__ import annotations

import hashlib
import os
import pathlib
import typing as t
import urllib.parse

import pytest
import yaml
from edge_servers import Edge, docker, wait_for
from waf_samples import CLEAR_ATTACKS, HTML, ORDINARY, SAMPLES, form, post, query

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.exclusions import as_yaml, proposals

pytestmark = pytest.mark.servers
RULE_SET = os.environ.get("EDGE_RULE_SET", "")


@pytest.fixture(scope="module", params=["rules of the image", "version 4"] if RULE_SET else ["rules of the image"])
def settings(request):
    given = {"platform_security_profile": "standard"}
    if request.param == "version 4":
        given["edge_waf_rule_set"] = {"src": RULE_SET, "sha256": hashlib.sha256(pathlib.Path(RULE_SET).read_bytes()).hexdigest()}
    return given


@pytest.fixture(scope="module")
def edge(make_edge, settings):
    exclusions = [{"application": "shop", "path": "/shop/sql", "targets": ["ARGS:q"], "reason": "People search for SQL."}]
    with make_edge(**settings, edge_waf_applications={"blog": "block"}, edge_waf_exclusions=exclusions) as running:
        yield running


def send(edge, route, request):
    return edge.ask(route + request.path, request.method, request.body, request.headers)


def rules(edge, answer, last):
    def logged():
        return {event["rule"]: event["target"] for event in edge.events(answer.headers["X-Request-ID"]) if "waf" in event}

    wait_for(f"rule {last} is logged", lambda: last in logged(), 50)
    return logged()


def proposed_by(edge):
    return yaml.safe_load(as_yaml(proposals(edge.log().splitlines())))


def test_ordinary_requests_pass(edge):
    assert [name for name, request in ORDINARY.items() if send(edge, "/shop", request).status != 200] == []


def test_clear_attacks_are_blocked_by_their_rules(edge):
    answers = {name: send(edge, "/shop", request) for name, (_rule, request) in CLEAR_ATTACKS.items()}
    assert [name for name, answer in answers.items() if answer.status != 403] == []
    for name, (rule, _request) in CLEAR_ATTACKS.items():
        assert list(rules(edge, answers[name], rule)) == [rule]
    assert rules(edge, answers["sql"], 110) == {110: "ARGS:q"}


def status_by_curl(edge: Edge, path: str, *options: str, body_bytes: int = 0) -> int:
    """Of a GET. Its body has no announced length."""
    words = ["--silent", "--insecure", "--noproxy", "*", "--output", "/dev/null", "--write-out", "%{http_code}"]
    words += ["--request", "GET", "--upload-file", "-"] if body_bytes else []
    script = ["sh", "-c", f'head -c {body_bytes} /dev/zero | curl "$@" || true', "sh"]
    url = f"https://127.0.0.1:{edge.ports[8443]}{path}"
    return int(docker("exec", edge.container("nginx"), *script, *words, *options, url))


@pytest.mark.parametrize(
    ("route", "way"),
    [("/blog", "--http1.1"), ("/shop", "--http2"), ("/shop", "--head"), ("/shop", "-HContent-Type: text/plain")],
)
def test_clear_attacks_are_blocked_on_each_way_to_the_firewall(edge: Edge, route: str, way: str) -> None:
    for name, (_rule, request) in CLEAR_ATTACKS.items():
        headers = [f"-H{header}: {value}" for header, value in request.headers.items()]
        assert status_by_curl(edge, route + request.path, way, *headers) == 403, name


def test_a_get_cannot_fill_the_memory_with_a_body_that_it_has_not_announced(edge: Edge) -> None:
    assert status_by_curl(edge, "/shop", "--http2", body_bytes=500_000) == 200
    assert status_by_curl(edge, "/shop", "--http2", body_bytes=2_000_000) == 413
    for way in ("--http1.1", "-HContent-Type: text/plain", "-HAccept: text/event-stream"):
        assert status_by_curl(edge, "/shop", way, body_bytes=2_000_000) == 200


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_an_answer_may_be_larger_than_the_memory_of_nginx(edge: Edge, method: str) -> None:
    assert len(edge.ask("/shop", method, headers={"X-Padding-MiB": "300"}).body) > 300 << 20


@pytest.mark.parametrize("method", ["GET", "DELETE"])
def test_the_rule_set_runs_only_for_a_request_with_a_body(edge: Edge, method: str) -> None:
    # Rule 921190, of phase 1, looks for a line break in the path.
    without = edge.ask("/blog/a%0ab", method)
    assert rules(edge, send(edge, "/blog/a%0ab", form("a")), 921190)
    assert [event.get("status") for event in edge.events(without.headers["X-Request-ID"])] == [200]


def test_a_body_does_not_hide_an_attack_in_the_query(edge):
    path = f"/shop?{SAMPLES['sql'].query}"
    assert edge.ask(path, "POST", b"a=b").status == 403
    assert edge.ask(path, "PUT", headers={"Content-Length": "5000000"}).status == 403


def test_an_exclusion_covers_the_query(edge):
    assert [edge.ask(f"/shop/{page}?{SAMPLES['sql'].query}").status for page in ("sql", "other")] == [200, 403]


def test_20_mb_arrive_whole(edge):
    body = os.urandom(20_000_000)
    for sent in (body, iter([body])):
        assert edge.ask("/shop/a", "PUT", sent).json()["sha256"] == hashlib.sha256(body).hexdigest()


def test_an_attack_in_a_body_is_logged_and_blocked_only_on_request(edge):
    attack = form(SAMPLES["sql"].value)
    answer = send(edge, "/shop", attack)
    assert (answer.status, rules(edge, answer, 949110)[942100]) == (200, "ARGS:text")
    assert send(edge, "/blog", attack).status == 403


@pytest.mark.parametrize(
    ("content_type", "body"),
    [("application/json", '{"text": "%s"}'), ("application/xml", "<text>%s</text>")],
)
def test_json_and_xml_are_parsed(edge: Edge, content_type: str, body: str) -> None:
    assert send(edge, "/blog", post(content_type, body % "rain")).status == 200
    assert 942100 in rules(edge, send(edge, "/blog", post(content_type, body % SAMPLES["sql"].value)), 949110)
    assert 11 in rules(edge, send(edge, "/blog", post(content_type, body[:-1])), 11)


@pytest.mark.parametrize("names", [["Cookie"], ["cookie"], ["Referer"], ["Cookie", "Referer"]], ids=" ".join)
def test_the_rule_set_skips_cookies_and_the_referer_but_not_the_body(edge: Edge, names: list[str]) -> None:
    value = "<img src=a><style>a</style>"
    headers = {**dict.fromkeys(names, f"a={value}"), **form("").headers}
    assert edge.ask("/blog", "POST", form("rain").body, headers).status == 200
    assert edge.ask("/blog", "POST", form(value).body, headers).status == 403


@pytest.mark.parametrize(
    "modes",
    [
        {"edge_waf_mode": "block", "edge_waf_applications": {"shop": "standard"}},
        {"edge_waf_mode": "standard", "edge_waf_applications": {"blog": "block"}},
    ],
    ids=["block by default", "standard by default"],
)
def test_the_whole_rule_set_and_standard_work_side_by_side(
    make_edge: t.Callable[..., Edge],
    settings: dict[str, t.Any],
    modes: dict[str, t.Any],
) -> None:
    requests = [query(SAMPLES["java"].value), form(SAMPLES["sql"].value), query(SAMPLES["sql"].value)]
    with make_edge(**settings, **modes, edge_waf_lenient=False) as running:
        assert [send(running, "/blog", request).status for request in requests] == [403, 403, 403]
        assert [send(running, "/shop", request).status for request in requests] == [200, 200, 403]


def test_blocking_refuses_no_method_type_name_or_search(edge):
    texts = {"html", "markdown", "quoted sql", "200 KB of prose", "1,000 numbers"}
    assert [name for name, request in ORDINARY.items() if name not in texts and send(edge, "/blog", request).status != 200] == []


def test_with_the_proposed_exclusions_blocking_can_be_switched_on(make_edge, settings):
    with make_edge(**settings) as running:
        for request in ORDINARY.values():
            send(running, "/shop/editor/7", request)
        rules(running, send(running, "/shop/editor/8", form(HTML + "<script></script>")), 949110)
        proposed = proposed_by(running)
        assert ["ARGS:q"] not in [each.get("targets") for each in proposed["edge_waf_exclusions"]], "searches have no body"
        running.reload(**settings, **proposed, edge_waf_mode="block")
        assert [name for name, request in ORDINARY.items() if send(running, "/shop/editor/9", request).status != 200] == []
        assert send(running, "/shop/cart", form(SAMPLES["sql"].value)).status == 403


def test_strict_blocks_each_category_with_either_rule_set(make_edge, settings):
    with make_edge(**{**settings, "platform_security_profile": "strict"}) as running:
        statuses = {name: running.ask(f"/shop?{sample.query}", sample.method, headers=sample.headers).status for name, sample in SAMPLES.items()}
        assert statuses == dict.fromkeys(SAMPLES, 403)
        assert [send(running, "/shop", ORDINARY[name]).status for name in ("search 1", "git push")] == [200, 403]


@pytest.mark.rare
def test_a_second_round_of_proposals_covers_two_fields_that_match_the_same_rule(make_edge, settings):
    code = "<script>alert(1)</script>\r\nSELECT name FROM users WHERE id = 1 OR 1=1; -- slow\r\ncat ../../etc/passwd"
    page = post("application/x-www-form-urlencoded", urllib.parse.urlencode({"title": "a", "html": HTML, "code": code}))
    with make_edge(**settings) as running:
        rules(running, send(running, "/shop/editor", page), 949110)
        # The first exclusions uncover the second field.
        running.reload(**settings, **proposed_by(running))
        rules(running, send(running, "/shop/editor", page), 949110)
        running.reload(**settings, **proposed_by(running), edge_waf_mode="block")
        assert [send(running, path, page).status for path in ("/shop/editor", "/shop/cart")] == [200, 403]
