# SPDX-License-Identifier: GPL-3.0-or-later
"""What the measurements of a release test mean, and its report. Pure."""

from __future__ import annotations

import dataclasses
import textwrap
import typing as t

from ...plugins.module_utils._base.inert import inert
from .locks import Lock
from .pages import Answer, is_worse

# A page is slower if it takes both this many times as long and this many seconds more.
SLOWER_FACTOR, SLOWER_SECONDS = 2, 0.05
# The same for a page that is larger or smaller.
SIZE_FACTOR, SIZE_BYTES = 2, 200


class Limits(t.TypedDict):
    max_lock_seconds: float
    safe_rollback: bool


class Checked(t.TypedDict):
    """Why a release did not start, or its answers by path: to its probe, and to what visitors ask."""

    problem: str
    answers: dict[str, Answer]
    visited: t.NotRequired[dict[str, Answer]]
    # The line for apps.yml with which the visited pages may change.
    advice: t.NotRequired[str]


@dataclasses.dataclass
class Measured:
    """A check that was not made is None. `before` and `after` are of the old release."""

    app: str
    old_image: str
    new_image: str
    backup: str = ""
    restore_seconds: float = 0
    seconds: float = 0
    migration_seconds: float | None = None
    migration_problem: str = ""
    lock: Lock | None = None
    requests: int = 0
    failed_requests: int = 0
    slowest_request: float = 0
    before: Checked | None = None
    after: Checked | None = None
    new: Checked | None = None
    notes: list[str] = dataclasses.field(default_factory=list)


def first_line(text: str) -> str:
    """Of what an application has said, fit for a finding or a plan."""
    return inert(text, secrets=()).partition("\n")[0]


def fault_of(checked: Checked) -> str:
    wrong = [f"GET {path}: {answer['problem']}" for path, answer in checked["answers"].items() if answer["problem"]]
    return checked["problem"] or "; ".join(wrong)


def working(checked: Checked | None) -> list[str]:
    """The visited pages that a release answers."""
    return [path for path, answer in checked.get("visited", {}).items() if not answer["problem"]] if checked else []


def broken_pages(before: Checked | None, later: Checked) -> list[str]:
    """The test itself may run into the application's rate limit."""
    found, good = [], working(before)
    for path, answer in later.get("visited", {}).items():
        if path in good and answer["problem"] and answer["status"] != 429:
            found.append(f"GET {path}: {answer['problem']}")
    return found


def rollback_of(found: Measured) -> tuple[str, str]:
    """A finding's code, which is empty unless a rollback may fail, and the words for it."""
    if not found.before:
        return "", "not checked: no old release was started"
    answers = found.before["answers"]
    if found.before["problem"] or (answers and not any(0 < each["status"] < 500 for each in answers.values())):
        return "ROLLBACK_UNKNOWN", f"unknown: the old release fails even before the migration: {fault_of(found.before)}"
    if not found.after:
        return "", "not checked"
    if found.after["problem"]:
        return "ROLLBACK_UNSAFE", f"NOT safe: on the migrated data the old release {found.after['problem']}"
    for path, answer in found.after["answers"].items():
        if is_worse(answers[path], answer):
            got = answer["problem"] or f"status {answer['status']}"
            return "ROLLBACK_UNSAFE", f"NOT safe: on the migrated data the old release fails GET {path}: {got}"
    if broken := broken_pages(found.before, found.after):
        return "ROLLBACK_UNSAFE", f"NOT safe: on the migrated data the old release fails {broken[0]}"
    return "", f"safe: the old release {'answers as before' if answers else 'starts'} on the migrated data"


def lock_of(lock: Lock | None) -> str:
    if not lock:
        return "none seen"
    return f"{lock['seconds']:.1f} s on {lock['table']}, blocking {lock['kind']}: {lock['statement']}"


def findings(found: Measured, limits: Limits) -> dict[str, str]:
    """Why the test fails, by code."""
    if found.migration_problem:
        return {"MIGRATION_FAILED": f"before_deploy {first_line(found.migration_problem)}"}
    reasons = {}
    if found.lock and found.lock["seconds"] > limits["max_lock_seconds"]:
        reasons["LOCK_TOO_LONG"] = f"a lock lasts more than {limits['max_lock_seconds']:g} s (max_lock_seconds)"
    code, words = rollback_of(found)
    if limits["safe_rollback"] and code:
        reasons[code] = f"a rollback is {words.partition(':')[0]} (safe_rollback)"
    elif limits["safe_rollback"] and found.failed_requests:
        reasons["REQUESTS_FAILED"] = "the old release fails requests during the migration (safe_rollback)"
    if found.new and fault_of(found.new):
        reasons["RELEASE_FAILED"] = f"the new release fails: {first_line(fault_of(found.new))}"
    if found.new and (broken := broken_pages(found.before, found.new)):
        reasons["PAGE_FAILED"] = f"the new release fails pages that visitors use: {', '.join(broken[:3])}"
        reasons["PAGE_FAILED"] += f". {advice}" if (advice := found.new.get("advice")) else ""
    return reasons


def differences(before: t.Mapping[str, Answer], new: t.Mapping[str, Answer]) -> list[str]:
    found = []
    for path, answer in new.items():
        old = before.get(path, answer)
        if old["status"] != answer["status"]:
            found.append(f"GET {path}: status {old['status']} -> {answer['status']}")
            continue
        if answer["seconds"] > max(old["seconds"] * SLOWER_FACTOR, old["seconds"] + SLOWER_SECONDS):
            found.append(f"GET {path}: {old['seconds'] * 1000:.0f} ms -> {answer['seconds'] * 1000:.0f} ms")
        sizes = old.get("size", 0), answer.get("size", 0)
        if max(sizes) > max(min(sizes) * SIZE_FACTOR, min(sizes) + SIZE_BYTES):
            found.append(f"GET {path}: {sizes[0]} -> {sizes[1]} bytes")
    return found


def visits_of(before: Checked, new: Checked) -> str:
    if not before.get("visited"):
        return "none asked"
    left = [f"GET {path}: {answer['problem']}" for path, answer in before["visited"].items() if answer["problem"]]
    others = f", and {len(left)} that the old release fails in the copy: {'; '.join(left[:3])}" if left else ""
    return "\n".join([f"{len(new['visited'])} compared{others}", *differences(before["visited"], new["visited"])])


def short(image: str) -> str:
    name, _at, digest = image.rpartition("/")[2].partition("@sha256:")
    return name if ":" in name or not digest else f"{name}@{digest[:12]}"


def rows_of(found: Measured) -> dict[str, str]:
    rows = {"data": f"backup of {found.backup}, restored in {found.restore_seconds:.0f} s" if found.backup else "none"}
    if found.migration_seconds is not None:
        rows["before_deploy"] = f"{found.migration_seconds:.1f} s, {found.migration_problem or 'succeeded'}"
    rows["longest lock"] = lock_of(found.lock)
    if found.requests:
        failed = f"{found.failed_requests} of {found.requests} requests failed"
        rows["meanwhile"] = f"{failed}, the slowest took {found.slowest_request:.2f} s"
    rows["rollback"] = rollback_of(found)[1]
    if found.new:
        before = found.before or found.new
        state = fault_of(found.new) or ("passes its probe" if found.new["answers"] else "starts")
        rows["new release"] = "\n".join([state, *differences(before["answers"], found.new["answers"])])
        if found.before and "visited" in found.new and (found.new["answers"] or found.new["visited"]):
            rows["visited pages"] = visits_of(found.before, found.new)
    # Results that an earlier version has stored are as the application printed them.
    rows = {name: inert(text, secrets=()) for name, text in rows.items()}
    if found.notes:
        rows["notes"] = "\n".join(found.notes)
    return rows


def report(found: Measured, limits: Limits) -> str:
    lines = [f"Release test of {found.app}: {short(found.old_image) or 'nothing'} -> {short(found.new_image)}"]
    for name, text in rows_of(found).items():
        lines.append(f"  {name:<15}{textwrap.indent(text, ' ' * 17).strip()}")
    reasons = findings(found, limits)
    # A line to copy gets no full stop.
    failure = f"Failed: {'; '.join(reasons.values())}{'' if found.new and found.new.get('advice') else '.'}"
    lines.append(failure if reasons else f"Passed in {found.seconds:.0f} s.")
    return inert("\n".join(lines))


def summary(found: Measured) -> str:
    """One line for a plan."""
    rows = rows_of(found)
    names = [name for name in ("before_deploy", "longest lock", "rollback") if name in rows]
    return "; ".join(f"{name} {first_line(rows[name])}" for name in names)
