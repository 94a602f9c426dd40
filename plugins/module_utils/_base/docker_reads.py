# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers the most frequent reading commands of `docker` from the engine's API, without the start of a process.

A release has about thirty of them, and a start takes ten times as long as the engine's answer.
"""

from __future__ import annotations

import json
import re
import typing as t
import urllib.parse

# Takes the path of a GET request. Returns the body, or an empty text for an error.
Get = t.Callable[[str], str]

FIELD = re.compile(r"{{(json )?((?:\.\w+)+)}}")
LISTING = re.compile(r"ps --all (--quiet )?--no-trunc (?:--size=false )?--filter label=(\S+)( --format {{json \.}})?")
INSPECTING = {
    ("container", "inspect"): "containers",
    ("image", "inspect"): "images",
    ("inspect", "--type", "container"): "containers",
}


def filled(template: str, document: t.Any) -> str:
    """For a format that only names fields. Raises KeyError."""

    def value_of(match: re.Match[str]) -> str:
        value = document
        for name in match[2].split(".")[1:]:
            value = value[name]
        return json.dumps(value) if match[1] else str(value)

    return FIELD.sub(value_of, template)


def listed(get: Get, label: str, quiet: bool) -> str:
    query = urllib.parse.urlencode({"all": 1, "filters": json.dumps({"label": [label]})})
    lines = []
    for each in json.loads(get(f"/containers/json?{query}")):
        labels = ",".join(f"{name}={value}" for name, value in each["Labels"].items())
        row = {
            "Names": each["Names"][0].lstrip("/"),
            "State": each["State"],
            "Status": each["Status"],
            "Labels": labels,
        }
        lines.append(each["Id"] if quiet else json.dumps(row))
    return "".join(f"{line}\n" for line in lines)


def inspected(get: Get, kind: str, words: t.Sequence[str]) -> str | None:
    template, names = (words[1], words[2:]) if words[0] == "--format" else ("", words)
    if "{{" in FIELD.sub("", template) or any(name.startswith("-") for name in names):
        return None
    documents = [json.loads(get(f"/{kind}/{urllib.parse.quote(name, safe='/:@')}/json")) for name in names]
    return "".join(f"{filled(template, each)}\n" for each in documents) if template else json.dumps(documents)


def output_of(words: t.Sequence[str], get: Get) -> str | None:
    """What the command would print. None for any other command and any error, which `docker` itself then explains."""
    try:
        listing = LISTING.fullmatch(" ".join(words))
        if listing and bool(listing[1]) != bool(listing[3]):
            return listed(get, listing[2], bool(listing[1]))
        if list(words) == ["info", "--format", "{{json .}}"]:
            return json.dumps(json.loads(get("/info")))
        for start, kind in INSPECTING.items():
            if tuple(words[: len(start)]) == start:
                return inspected(get, kind, words[len(start) :])
    except (ValueError, LookupError, TypeError, AttributeError):
        pass
    return None
