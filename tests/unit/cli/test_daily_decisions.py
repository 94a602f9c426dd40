# SPDX-License-Identifier: GPL-3.0-or-later
"""What the verbs decide without a host."""

import pytest

from ansible_collections.novacorrente.platform.programs.ops import logs, one_off
from corrente import health, images, log_lines, playbooks, pod_logs, text
from corrente.commands import init, rollback
from corrente.edits import Template
from corrente.layout import Tier

DIGEST = "@sha256:" + "a" * 64
STAMP = "1970-01-01T00:00:02.000000005Z"


@pytest.mark.parametrize(("given", "seconds"), [("10m", 9400), ("1h30m", 4600), ("9d", 0), ("1970-01-01T01:00", 3600), ("1970-01-01T02:00+01:00", 3600)])
def test_since(given, seconds):
    assert text.moment(given, 10000) == seconds


@pytest.mark.parametrize("given", ["", "10", "-5m", "yesterday"])
def test_a_wrong_time_is_refused(given):
    with pytest.raises(ValueError, match="Accepted is"):
        text.moment(given, 0)


def test_lines_are_read_with_their_time():
    output = [f"{STAMP} long{STAMP}  line\n".encode(), b"Error response from daemon: gone.\n", f"{STAMP} ".encode() + b"\xff\n"]
    assert list(logs.container_lines(output, "app")) == [(2_000_000_005, "app", "long line"), (2_000_000_005, "app", "\ufffd")]
    assert pod_logs.parsed(b"1970-01-01T01:00:02.000000005+01:00 a b\n", "p") == (2_000_000_005, "p", "a b")
    assert pod_logs.parsed(b"unable to retrieve container logs", "p") is None


def test_sources_are_merged_by_time_and_one_may_end_early(monkeypatch):
    monkeypatch.setattr(log_lines, "WINDOW_SECONDS", 60)
    sources = [iter([time and log_lines.Line(time, "", "") for time in times]) for times in ([1, 4, None, 6, 8], [2, 5, None, 7], [3], [])]
    assert [line.nanoseconds for line in log_lines.merged(sources)] == list(range(1, 9))


@pytest.mark.parametrize("name", ["nginx", "registry.example.org:5000/team/shop"])
@pytest.mark.parametrize("version", ["", ":1", DIGEST, f":1{DIGEST}"])
def test_a_tag_replaces_tag_and_digest(name, version):
    assert images.with_tag(name + version, "2") == f"{name}:2"


def test_the_template_of_the_workflows_stays():
    written = images.rewritten("{{ release_image | default('shop:1', true) }}", "shop:1", "shop:2")
    assert (written, type(written)) == ("{{ release_image | default('shop:2', true) }}", Template)
    assert images.rewritten("{{ registry }}/shop:1", "example.org/shop:1", "example.org/shop:2") == "example.org/shop:2"


def test_what_a_rollback_has_brought_back():
    before = {"image": "b", "cpus": 1, "env": {"NEW": "1", "SAME": "1", "OTHER": "2"}}
    after = {"image": "a", "cpus": 1.0, "env": {"OLD": "${x}", "SAME": "1", "OTHER": ""}}
    assert rollback.differences(before, after) == {("image",): "a", ("env", "NEW"): None, ("env", "OLD"): "$${x}", ("env", "OTHER"): ""}


@pytest.mark.parametrize(
    ("states", "expected"),
    [({}, "missing"), ({"proxy": "healthy"}, "missing"), ({"app": "healthy", "proxy": "exited"}, "exited"), ({"app": "healthy"}, "healthy")],
)
def test_the_state_of_a_member(states, expected):
    containers = [{"tier": "shop", "service": service, "state": state, "restarts": 0, "started": "", "image": ""} for service, state in states.items()]
    assert health.member_of(Tier("shop", ["a"], is_application=True), "a", containers).state == expected


@pytest.mark.parametrize(
    ("key", "good", "bad"),
    [("hosts", "root@192.0.2.1", ""), ("port", "80", "http"), ("vip", "", "192.0.2.1")],
)
def test_init_checks_each_answer_with_the_earlier_ones(key, good, bad):
    assert [len(init.problems_of(key, {"hosts": "192.0.2.1", key: answer})) for answer in (good, bad)] == [0, 1]


def test_text_for_a_playbook_is_no_template():
    assert playbooks.literal({"a": ["{{ x }}", "b"]}) == {"a": [{"__ansible_unsafe": "{{ x }}"}, "b"]}


def test_a_command_in_a_container_ends_with_its_own_status(monkeypatch):
    monkeypatch.setattr(one_off.engine, "command", lambda *words: list(words))
    monkeypatch.setattr(one_off, "ignore_signals", lambda: None)
    assert one_off.attached(["sh", "-c", "exit 42"], one_off.new_mark()) == 42
