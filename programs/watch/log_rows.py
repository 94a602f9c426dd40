# SPDX-License-Identifier: GPL-3.0-or-later
"""Stored entries as rows of VictoriaLogs, which has only flat texts, and back. Pure."""

from __future__ import annotations

import contextlib
import datetime
import json
import re

from ...plugins.module_utils._base.files import Json

Row = dict[str, str]
COMMON = ("host", "received", "time", "source", "request_id", "trace_id")
BY_SOURCE = {
    "container": ("tier", "service", "container", "stream"),
    "journal": ("program", "unit", "uid", "pid", "facility", "level"),
}
KEYS = (*COMMON, *BY_SOURCE["container"], *BY_SOURCE["journal"])
# VictoriaLogs drops a row whose time is outside its retention. So the source's clock counts only near the store's.
AHEAD_SECONDS, BEHIND_SECONDS = 300, 6 * 3600
# It also drops one with too many fields or too long a name.
MOST_FIELDS, FIELD_NAME, LONGEST_VALUE = 32, re.compile(r"[\w.@-]{1,64}", re.ASCII), 128


def parsed(line: bytes) -> Json:
    """Empty for a shipper's mark, and for half a line that a power cut has left."""
    try:
        entry = json.loads(line.decode("utf-8", "replace"))
    except (ValueError, RecursionError):
        return {}
    return entry if isinstance(entry, dict) and entry.get("source") != "mark" else {}


def moment_of(entry: Json, keys: tuple[str, ...] = ("time", "received")) -> float:
    """By the source's clock, or else by the store's."""
    for key in keys:
        with contextlib.suppress(ValueError, OverflowError, OSError):
            return datetime.datetime.fromisoformat(str(entry.get(key))).timestamp()
    return 0


def timestamp(moment: float) -> str:
    return datetime.datetime.fromtimestamp(max(moment, 0), datetime.UTC).isoformat(timespec="microseconds")


def is_audit(entry: Json) -> bool:
    return entry.get("source") == "journal" and entry.get("facility") in ("auth", "authpriv")


def row_of(entry: Json) -> Row:
    row = {key: str(entry[key]) for key in KEYS if key in entry}
    moment, received = moment_of(entry), moment_of(entry, ("received",))
    row["_time"] = timestamp(moment if -BEHIND_SECONDS <= moment - received <= AHEAD_SECONDS else received)
    fields = entry.get("fields")
    if not isinstance(fields, dict):
        message = str(entry.get("message", ""))
        return {**row, "_msg": message, "format": "text" if message else "empty"}
    for name, value in list(fields.items())[:MOST_FIELDS]:
        if isinstance(value, str | int | float) and FIELD_NAME.fullmatch(name) and len(str(value)) <= LONGEST_VALUE:
            row[f"fields.{name}"] = json.dumps(value) if isinstance(value, bool) else str(value)
    return {**row, "_msg": json.dumps(fields, ensure_ascii=False), "format": "json"}


def entry_of(row: Row) -> Json:
    # VictoriaLogs leaves empty values out.
    entry: Json = dict.fromkeys(BY_SOURCE.get(row.get("source", ""), ()), "")
    entry.update({key: row[key] for key in KEYS if key in row})
    if row.get("format") == "json":
        return {**entry, "fields": json.loads(row["_msg"])}
    return {**entry, "message": "" if row.get("format") == "empty" else row["_msg"]}


def quoted(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def containing(text: str, whole: bool) -> str:
    """Rows that may have the text in a value. Only `whole` words are found by the index."""
    forms = [quoted(form) for form in dict.fromkeys([text, quoted(text)[1:-1]])]
    if whole:
        return f"({' OR '.join(forms)} OR request_id:={forms[0]})"
    filters = [f"*{form}*" for form in forms] + [f"{key}:*{forms[0]}*" for key in KEYS]
    return f"({' OR '.join(filters)})"


def received_since(since: float) -> str:
    """The times decide for most rows, without reading them."""
    surely, received = timestamp(since + AHEAD_SECONDS), quoted(timestamp(since))
    return f'_time:>={timestamp(since - BEHIND_SECONDS)} (_time:>={surely} OR received:string_range({received}, "9"))'
