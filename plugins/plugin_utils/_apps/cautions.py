# SPDX-License-Identifier: GPL-3.0-or-later
"""What is valid in an application, and may still not do what was meant. Pure."""

from __future__ import annotations

import datetime
import typing as t
import zoneinfo

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import words
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import COMMANDS, App, AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import cron
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import unquoted_in

TEXT_KEYS = ("env", "secrets", "secret_files", "files", "logins", "user", *COMMANDS)


def cautions(app: App, given: t.Mapping[str, t.Any], time_zone: str, today: datetime.date) -> t.Iterator[AppProblem]:
    """``given`` is the entry that ``app`` was read from."""
    name = app["name"]
    unquoted = [part for key in TEXT_KEYS for part in unquoted_in(given.get(key), key) if not part.endswith(".executable")]
    if unquoted:
        others = f" (as do {', '.join(unquoted[1:])})" if unquoted[1:] else ""
        problem = f"arrives as written{others}, but an inventory that AWX imports has the number or boolean that YAML makes of it"
        yield AppProblem(name, unquoted[0], None, problem, "a text in quotes", "APP_UNQUOTED", fix="Put quotes around each value.")
    # With an entrypoint such as [sh, -c], each command is a script.
    has_shell = bool(app["entrypoint"] and words.SCRIPT_OPTION.fullmatch(app["entrypoint"][-1]))
    for key in () if has_shell else COMMANDS:
        if app[key] and (doubt := words.doubt(given[key], {*app["env"], *app["secrets"]})):
            problem = f"has {doubt}, which the program gets as it is, because no shell runs the command"
            fix = 'Write [sh, -c, "..."] if a shell is meant. Otherwise put that word into single quotes in a text.'
            yield AppProblem(name, key, None, problem, words.WITH_SHELL, "APP_COMMAND", fix=fix)
    for service, connection in app["external"].items():
        if connection.tls_fix and service not in app["accept_unsafe"]:
            fix = f"{connection.tls_fix} To accept the risk, add {service} to accept_unsafe in the entry {name}."
            problem = "has no TLS, or does not check the server's certificate"
            yield AppProblem(name, f"uses.{service}.url", None, problem, "verified TLS", "APP_EXTERNAL_TLS", fix=fix)
    own_zone = app["env"].get("TZ", "").removeprefix(":")
    is_open = app["schedule"] and not app["time_zone"] and "time_zone" not in app["unread"]
    if is_open and runs_at_other_times(cron.parse(app["schedule"]), own_zone, time_zone, today):
        problem = f"follows platform_time_zone ({time_zone}), and not the job's TZ ({own_zone})"
        fix = f"Add time_zone: {own_zone} to the entry. To keep the present times, add time_zone: {time_zone}."
        yield AppProblem(name, "schedule", app["schedule"], problem, "a job with time_zone", "APP_TIME_ZONE", fix=fix)
    time_zone = app["time_zone"] or time_zone
    if app["schedule"] and (skipped := skipped_run(cron.parse(app["schedule"]), time_zone, today)):
        problem = f"is due on {skipped:%Y-%m-%d at %H:%M}, a time that {time_zone} leaves out, so that run does not take place"
        yield AppProblem(name, "schedule", app["schedule"], problem, "a time that exists on every day", "APP_SCHEDULE", fix="Choose another hour.")


def runs_at_other_times(due: cron.Schedule, one: str, other: str, today: datetime.date) -> bool:
    """Tells whether a schedule means other moments in one time zone than in the other, in the coming year."""
    try:
        zones = [zoneinfo.ZoneInfo(name) for name in (one, other)]
    except (zoneinfo.ZoneInfoNotFoundError, ValueError, OSError):
        return False
    is_hourly = (len(due.hours), len(due.days), len(due.weekdays), len(due.months)) == (24, 31, 7, 12)
    for ahead in range(0, 366, 7):
        noon = datetime.datetime.combine(today + datetime.timedelta(days=ahead), datetime.time(12))
        first, second = (noon.replace(tzinfo=zone).timestamp() for zone in zones)
        shift = int(first - second) // 60
        if shift and not (is_hourly and {(minute + shift) % 60 for minute in due.minutes} == set(due.minutes)):
            return True
    return False


def skipped_run(due: cron.Schedule, time_zone: str, today: datetime.date) -> datetime.datetime | None:
    """The next run within a year that falls into the gap of a change of the clocks. A job that runs every hour loses nothing there."""
    try:
        zone = zoneinfo.ZoneInfo(time_zone)
    except (zoneinfo.ZoneInfoNotFoundError, ValueError, OSError):
        return None
    for ahead in range(366 if len(due.hours) < 24 else 0):
        day = today + datetime.timedelta(days=ahead)
        matches = (day.day in due.days, day.isoweekday() % 7 in due.weekdays)
        if day.month not in due.months or not (any(matches) if due.either else all(matches)):
            continue
        for hour in due.hours:
            when = datetime.datetime(day.year, day.month, day.day, hour, min(due.minutes), tzinfo=zone)
            if when.astimezone(datetime.UTC).astimezone(zone).hour != hour:
                return when
    return None
