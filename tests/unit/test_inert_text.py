# SPDX-License-Identifier: GPL-3.0-or-later
"""Text from an application, a migration, a visitor or a commit stays text wherever it is printed."""

import json
import re
from unittest import mock

import pytest

from ansible_collections.novacorrente.platform.plugins.callback import summary
from ansible_collections.novacorrente.platform.plugins.module_utils._base import redaction
from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import container
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.display import Display
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import notifications
from ansible_collections.novacorrente.platform.programs.backup import report as drill
from ansible_collections.novacorrente.platform.programs.copies import release, verdict
from corrente import errors, text
from corrente.commands import logs
from corrente.log_lines import Line

LOG = "olá \x1b]0;title\x07\x1b[8m\u202e ##[error]a password=hunter2\n  ::error::b\r::stop-commands::c"
HARMLESS = ("ação שלום 検索 👩\u200d💻", "::1 - ::ffff:10.0.0.1", "A::B::c", "## Title [a]", "token=a")
OBEYED = re.compile(r"[\x00-\x08\x0b-\x1f\u202e]|##\[|^\s*::", re.MULTILINE)


@pytest.mark.parametrize(
    ("given", "shown"),
    [
        ("\x1b[31mred\x1b[0m\x1b[2J\tb\r\n", "red\tb\n"),
        ("\x1b]52;c;aGk=\x07 \x9b2J \x08", r"\x1b]52;c;aGk=\x07 \x9b2J \x08"),
        ("\x1b\x1b[0m[2J", r"\x1b[2J"),
        ("a\u202eb\u2066c\u2028\udcff", r"a\u202eb\u2066c\u2028\udcff"),
        ("a\n\u00a0 ::error file=a::b", "a\n\u00a0 \\x3a:error file=a::b"),
        ("10%\r:\x1b[0m:add-mask::b", "10%\n\\x3a:add-mask::b"),
        ("a ###[group]b ##vso[task.complete]", r"a ##\x23[group]b #\x23vso[task.complete]"),
        *((same, same) for same in HARMLESS),
    ],
)
def test_inert(given, shown):
    assert inert(given) == shown and inert(shown) == shown


@pytest.mark.parametrize(
    "given",
    ["known\x1b[0m-hunter2", "DB_PASSWORD=hunter2", "SECRET_KEY: hunter2", "redis://a:hunter2@b", "PASSWORD 'hunter2'"],
)
def test_secrets_are_hidden(given):
    assert "hunter2" not in inert(given, ["known", "known-hunter2"])


def in_a_release_test(log):
    found = verdict.Measured("shop", "a:1", "a:2", migration_seconds=1, migration_problem=log)
    limits = {"max_lock_seconds": 1, "safe_rollback": False}
    return "\n".join([verdict.report(found, limits), verdict.summary(found), *verdict.findings(found, limits).values()])


def in_a_copy(log):
    return release.Release.redacted(mock.Mock(files={}, place=mock.Mock(password="of-the-copy")), log)


def in_a_drill(log):
    system = {"wrong": [log], "lost": [], "seconds": 1}
    found = {"time": 0, "seconds": 1, "wrong": [log], "systems": {"redis": system}}
    return drill.markdown(found) + drill.page([found])


def in_a_gate(log):
    fetcher = container.Fetcher("redis", "/no-such-root", [], [], False, 10)
    fetcher.call = lambda *_words: (0, log, "")
    return fetcher.log({"Id": "a", "State": {"Status": "exited"}})


def in_a_rollout(log):
    return redaction.shown(log, "/no-such-root")


def from_a_failed_command(log):
    return "\n".join(summary.causes_of({"rc": 1, "stderr": log}, "Migrate", []))


@pytest.mark.parametrize("show", [in_a_rollout, in_a_gate, in_a_copy, in_a_release_test, in_a_drill, from_a_failed_command])
def test_the_output_of_an_application_is_inert_and_has_no_secret(show):
    shown = show(LOG)
    assert "olá" in shown and "password=" in shown and "hunter2" not in shown and not OBEYED.search(shown)


def in_a_notification(said):
    variables = {"platform_name": "a", "prometheus_channels": [{"webhook": "http://127.0.0.1/", "rollouts": True}]}
    with mock.patch.object(notifications, "send_post") as post:
        notifications.send(variables, "run", "failed", said)
    return json.loads(post.call_args.args[0].body)["text"]


def in_a_step(said):
    controller = mock.Mock()
    Display(controller, None, 0, "").say(said)
    Display(controller, None, 0, "").warn(said)
    return "\n".join(call.args[0] for call in controller.method_calls)


@pytest.mark.parametrize(
    "show",
    [
        in_a_notification,
        in_a_step,
        lambda said: errors.Failure(said, said).message,
        lambda said: text.table([[said, "b"]]),
        lambda said: "\n".join(summary.lines_of(said)),
    ],
    ids=["notification", "step", "error", "table", "playbook"],
)
def test_messages_are_inert(show):
    shown = show(LOG)
    assert "olá" in shown and not OBEYED.search(shown)


def test_json_keeps_its_values():
    assert json.loads(text.as_json([LOG])) == [LOG] and not OBEYED.search(text.as_json([LOG]))


def test_a_cell_of_markdown_has_no_markup():
    assert drill.as_text("a|b <img> [c](d) <secret>") == r"a\|b \<img> [c]\(d) <secret>"


@pytest.mark.parametrize(
    ("terminal", "job", "shown"),
    [
        (True, "", "\x1b[31ma\\x1b]0;b\\x07 token=c\x1b[0m"),
        (False, "", r"a\x1b]0;b\x07 token=c"),
        (False, "true", r"a\x1b]0;b\x07 token=<secret>"),
    ],
    ids=["terminal", "pipe", "CI job"],
)
def test_logs(monkeypatch, terminal, job, shown):
    monkeypatch.setenv("CI", job)
    monkeypatch.setattr("sys.stdout.isatty", lambda: terminal)
    line = Line(0, "a/app", "\x1b[31ma\x1b]0;b\x07 token=c\r")
    assert logs.shown(line, as_json=False).split(" ", 2)[2] == shown
    assert json.loads(logs.shown(line, as_json=True))["text"] == (shown if job else line.text)
