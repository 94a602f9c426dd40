# SPDX-License-Identifier: GPL-3.0-or-later
"""Words the result of an import: first what needs a person, and then what has become of everything. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from corrente.compose import apoc
from corrente.compose.accounting import CARRIED, DROPPED, REPLACED, Item
from corrente.compose.model import Remark, Service, Stack, Urgent, WayIn
from corrente.text import printable

WHOLE_FILE = "the file"
MOST_NOTES = 5


def notes_of(stack: Stack, *kinds: type) -> list[str]:
    """Returns the notes of exactly these kinds. Services with the same note share a line."""
    owners: dict[str, list[str]] = {}
    for name, notes in [("", stack.notes), *((each.app or each.name, each.notes) for each in stack.services)]:
        for note in (note for note in notes if type(note) in kinds):
            owners.setdefault(note, []).append(name)
    return [printable(f"{', '.join(names)}: {note}" if any(names) else note) for note, names in owners.items()]


def tasks(stack: Stack) -> list[str]:
    """Returns the notes that need a person, the most pressing first. All ways in without a route are one note."""
    ways = notes_of(stack, WayIn)
    first = ["\n   - ".join(["Visitors no longer reach these:", *ways])] if ways[1:] else ways
    notes = [*first, *notes_of(stack, Urgent), *notes_of(stack, str)]
    return [f"{number}. {note}" for number, note in enumerate(notes, 1)] or ["The import has found nothing."]


def outcome_of(service: Service) -> str:
    entry = service.entry
    if service.kind:
        setting = f" `{apoc.SETTING}: true` gives it APOC." if apoc.variables_of(service) else ""
        return f"{service.reason}, without the present data.{setting}"
    if not service.app:
        return service.reason or f"Replaced by {service.replaced_by}."
    memory = entry.get("memory_mib", spec.KEYS["memory_mib"].default)
    became = f"The {'public' if entry.keys() & {'routes', 'tcp_ports'} else 'private'} application {service.app}"
    stops = "It stops for each release." if entry.keys() & {"stateful", "strategy"} else ""
    sentences = [f"{became}, with at most {memory} MiB.", service.reason, stops]
    for heading, key in (("New, empty volumes", "volumes"), ("Encrypted", "secrets")):
        if names := [name for name in entry.get(key, ()) if name not in service.withheld]:
            sentences.append(f"{heading}: {', '.join(names)}.")
    return " ".join(filter(None, sentences))


def listing(items: t.Iterable[Item], fate: str) -> list[str]:
    groups: dict[tuple[str, str], list[str]] = {}
    for item in items:
        if item.fate == fate:
            groups.setdefault((item.service or WHOLE_FILE, item.by), []).append(f"`{item.name}`")
    lines = [f"- {service}{f', by {by}' if by else ''}: {', '.join(names)}" for (service, by), names in groups.items()]
    return list(map(printable, lines)) or ["Nothing."]


def sections(stack: Stack, items: t.Sequence[Item] | None) -> dict[str, list[str]]:
    """Without ``items``, only what a person has to read."""
    notes = tasks(stack)
    found = {"Before you deploy": notes[:MOST_NOTES]}
    if further := notes[MOST_NOTES:]:
        found["Further notes"] = [f"The report has {len(further)} more."] if items is None else further
    found["Services"] = [printable(f"- {service.name}: {outcome_of(service)}") for service in stack.services]
    if items is not None:
        found.update({fate: listing(items, fate) for fate in (CARRIED, REPLACED, DROPPED)})
        found["Remarks"] = [f"- {remark}" for remark in notes_of(stack, Remark)]
    return found


def for_terminal(stack: Stack, items: t.Sequence[Item] | None = None) -> str:
    parts = [
        "\n".join([f"{heading}:", *lines]).replace("\n", "\n  ") for heading, lines in sections(stack, items).items()
    ]
    return "\n\n".join(parts) + "\n"


def for_file(stack: Stack, items: t.Sequence[Item], source: str) -> str:
    parts = ["\n".join([f"## {heading}\n", *lines]) for heading, lines in sections(stack, items).items()]
    return "\n\n".join([f"# Import of {printable(source)}", *parts]) + "\n"
