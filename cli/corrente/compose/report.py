# SPDX-License-Identifier: GPL-3.0-or-later
"""Words the result of an import: first what needs a person, and then what has become of everything. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from corrente.compose import apoc
from corrente.compose.accounting import CARRIED, DROPPED, REPLACED, Item
from corrente.compose.model import Remark, Service, Stack
from corrente.text import printable

WHOLE_FILE = "the file"


def notes_of(stack: Stack, remarks: bool) -> list[str]:
    """Either the ``remarks`` or the notes that need a person. Services with the same note share a line."""
    owners: dict[str, list[str]] = {}
    for name, notes in [*((each.app or each.name, each.notes) for each in stack.services), ("", stack.notes)]:
        for note in notes:
            if isinstance(note, Remark) == remarks:
                owners.setdefault(note, []).append(name)
    return [f"{', '.join(names)}: {note}" if any(names) else note for note, names in owners.items()]


def tasks(stack: Stack) -> list[str]:
    lines = [f"{number}. {note}" for number, note in enumerate(notes_of(stack, remarks=False), 1)]
    return lines or ["The import has found nothing."]


def outcome_of(service: Service) -> str:
    entry = service.entry
    if service.kind:
        setting = f" `{apoc.SETTING}: true` gives it APOC." if apoc.variables_of(service) else ""
        return f"The platform's {service.kind}, in the platform's version and without the present data.{setting}"
    if not service.app:
        return service.reason or f"Replaced by {service.replaced_by}."
    memory = entry.get("memory_mib", spec.KEYS["memory_mib"].default)
    became = f"The {'public' if entry.keys() & {'routes', 'tcp_ports'} else 'private'} application {service.app}"
    sentences = [f"{became}, with at most {memory} MiB.", service.reason]
    for heading, key in (("New volumes", "volumes"), ("Encrypted", "secrets")):
        if entry.get(key):
            sentences.append(f"{heading}: {', '.join(entry[key])}.")
    return " ".join(filter(None, sentences))


def listing(items: t.Iterable[Item], fate: str) -> list[str]:
    groups: dict[tuple[str, str], list[str]] = {}
    for item in items:
        if item.fate == fate:
            groups.setdefault((item.service or WHOLE_FILE, item.by), []).append(f"`{item.name}`")
    lines = [f"- {service}{f', by {by}' if by else ''}: {', '.join(names)}" for (service, by), names in groups.items()]
    return lines or ["Nothing."]


def sections(stack: Stack, items: t.Sequence[Item] | None) -> dict[str, list[str]]:
    """Without ``items``, only what a person has to read."""
    outcomes = [f"- {service.name}: {outcome_of(service)}" for service in stack.services]
    found = {"Before you deploy": tasks(stack), "Services": outcomes}
    if items is not None:
        found.update({fate: listing(items, fate) for fate in (CARRIED, REPLACED, DROPPED)})
        found["Remarks"] = [f"- {remark}" for remark in notes_of(stack, remarks=True)]
    return {heading: list(map(printable, lines)) for heading, lines in found.items()}


def for_terminal(stack: Stack, items: t.Sequence[Item] | None = None) -> str:
    parts = ["\n  ".join([f"{heading}:", *lines]) for heading, lines in sections(stack, items).items()]
    return "\n\n".join(parts) + "\n"


def for_file(stack: Stack, items: t.Sequence[Item], source: str) -> str:
    parts = ["\n".join([f"## {heading}\n", *lines]) for heading, lines in sections(stack, items).items()]
    return "\n\n".join([f"# Import of {printable(source)}", *parts]) + "\n"
