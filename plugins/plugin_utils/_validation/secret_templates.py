# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets that Ansible would read as templates, and secrets that are reached through other variables.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible.template import is_trusted_as_template

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

MARKERS = re.compile(r"\{\{|\{%|\{#|^#jinja2:")
EXPRESSION = re.compile(r"\{\{(.*?)\}\}|\{%(.*?)%\}", re.DOTALL)
NAME = re.compile(r"(?<![\w.])[A-Za-z_]\w*")
REFERENCE = re.compile(r"\s*\{\{\s*([A-Za-z_]\w*)\s*\}\}\s*")
# What gives a template a value without naming a variable of the inventory.
SOURCES = ("lookup", "query", "q", "hostvars", "vars")
# Takes the place of such a secret, so that what uses it can be resolved, and no error quotes it.
PLACEHOLDER = "<a secret that is refused>"


def templates_in(value: t.Any) -> t.Iterator[str]:
    """The texts in a value that Ansible templates. Those with !unsafe or !vault are not among them."""
    if isinstance(value, (t.Mapping, list)):
        for item in value.values() if isinstance(value, t.Mapping) else value:
            yield from templates_in(item)
    elif isinstance(value, str) and MARKERS.search(value) and is_trusted_as_template(value):
        yield value


def names_in(text: str) -> set[str]:
    return {name for match in EXPRESSION.finditer(text) for name in NAME.findall(match[1] or match[2] or "")}


def reached(start: t.Iterable[str], raw: t.Mapping[str, t.Any]) -> set[str]:
    """These variables of the inventory, and those that their templates name, at any depth."""
    found: set[str] = set()
    waiting = [name for name in start if name in raw]
    while waiting:
        name = waiting.pop()
        if name not in found and name not in ("hostvars", "groups", "vars", "ansible_facts"):
            found.add(name)
            waiting += [other for text in templates_in(raw[name]) for other in names_in(text) if other in raw]
    return found


def origin(name: str, raw: t.Mapping[str, t.Any]) -> str:
    """The variable that holds the value, at the end of references such as `{{ vault_x }}`."""
    seen = {name}
    while isinstance(raw.get(name), str) and any(templates_in(raw[name])) and (match := REFERENCE.fullmatch(raw[name])) and match[1] not in seen:
        name = match[1]
        seen.add(name)
    return name


def is_accident(text: str, known: t.Callable[[str], bool], resolves: t.Callable[[str], bool]) -> bool:
    """Whether a template is a password with Jinja's characters. One that is meant takes its value from somewhere, and can be resolved."""
    if "{#" in text or text.startswith("#jinja2:"):
        return True
    return not any(name in SOURCES or known(name) for name in names_in(text)) or not resolves(text)


def without(value: t.Any, texts: t.Collection[str]) -> t.Any:
    if isinstance(value, t.Mapping):
        return {key: without(item, texts) for key, item in value.items()}
    if isinstance(value, list):
        return [without(item, texts) for item in value]
    return PLACEHOLDER if isinstance(value, str) and value in texts else value


def check_secret_templates(
    findings: Findings, host: str, raw: dict[str, t.Any], secrets: t.Iterable[str], known: t.Container[str], resolves: t.Callable[[str], bool]
) -> None:
    """Reports the ``secrets`` that Ansible would alter or cannot resolve, and replaces them in ``raw``.

    A reference to a `vault_` name is no password. Where that variable is missing, the check of the variables says so.
    """
    for name in sorted(secrets):
        texts = [text for text in templates_in(raw[name]) if not ((match := REFERENCE.fullmatch(text)) and (match[1] in raw or match[1].startswith("vault_")))]
        accidents = [text for text in texts if is_accident(text, lambda other: other in raw or other in known, resolves)]
        if accidents:
            raw[name] = without(raw[name], accidents)
            findings.add(
                "SECRET_TEMPLATE",
                f"The secret {name} has template characters, so Ansible would change it, or it is a template that cannot be resolved.",
                host,
                variable=name,
                value="<secret>",
                accepted="a value without two opening braces, or a brace before % or #; a value marked !unsafe; or a template of defined variables",
                fix=f"Write `{name}: !unsafe '<the value>'`, or encrypt the value by itself (ansible-vault encrypt_string).",
            )
