# SPDX-License-Identifier: GPL-3.0-or-later
"""Says which command has failed, where, and what it has printed last. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.inert import inert

Result = t.Mapping[str, t.Any]

LINES, WIDTH = 10, 500
HIDDEN = "Its output is hidden, because it may have secrets."


def last_lines(text: t.Any) -> list[str]:
    """The end of a program's output, without what looks like a credential."""
    return [line[:WIDTH] for line in inert(str(text or ""), secrets=()).strip().splitlines()[-LINES:]]


def lacks_cause(result: Result) -> bool:
    """Whether it is the result of a command, whose message says nothing. Ansible's words differ by version."""
    message = str(result.get("msg") or "").strip()
    return "rc" in result and (not message or "non-zero return code" in message)


def explained(subject: str, result: Result, host: str = "") -> str:
    """``subject`` names the step or the command. Of its output, the standard error is preferred."""
    host = host or result.get("_ansible_delegated_vars", {}).get("ansible_delegated_host", "")
    text = f"{subject} has failed{f' on {host}' if host else ''}"
    if result.get("_ansible_no_log") or "censored" in result:
        return f"{text}. {HIDDEN}"
    if result.get("rc"):
        text += f" with exit status {result['rc']}"
    lines = last_lines(result.get("stderr")) or last_lines(result.get("stdout"))
    return "\n".join([f"{text}:", *lines]) if lines else f"{text}, and has printed nothing."


def step_named(name: str) -> str:
    return f"The step `{name}`" if name else "A command"


def in_rescue(variables: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """ansible_failed_result, in which each failed command has its cause as its message.

    Ansible does not censor that variable. ``variables`` are not templated, since the failed task's may be gone.
    """
    result, task = dict(variables["ansible_failed_result"]), variables.get("ansible_failed_task") or {}

    # From ansible-core 2.21 only the task tells of no_log and delegate_to. In a loop, they are still templates.
    may_be_secret = bool(task.get("no_log"))
    delegate = "" if "{{" in (task.get("delegate_to") or "") else task.get("delegate_to") or ""

    def with_cause(answer: Result) -> dict[str, t.Any]:
        if not lacks_cause(answer):
            return dict(answer)
        is_hidden = answer.get("_ansible_no_log", may_be_secret) or result.get("_ansible_no_log")
        hidden = {"_ansible_no_log": is_hidden or task.get("no_log") is True}
        return {**answer, "msg": explained(step_named(task.get("name", "")), {**answer, **hidden}, delegate)}

    if result.get("results"):
        result["results"] = list(map(with_cause, result["results"]))
    return with_cause(result)
