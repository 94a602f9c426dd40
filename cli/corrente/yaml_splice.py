# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes one value in a YAML text, and keeps the other bytes. Pure."""

from __future__ import annotations

import contextlib
import re
import typing as t

import yaml

from corrente.yaml_tree import MERGE, Node, block, flow, is_null, meaning, merged, parse, quoted

Keys = t.Sequence[str]
COMMA = re.compile(r"(?:\s|#[^\n]*\n)*(, *)")


class CannotEdit(Exception):
    """The message has the reason."""


def value_at(value: t.Any, keys: Keys) -> t.Any:
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value


def with_value(old: t.Any, keys: Keys, value: t.Any, name: str = "the file") -> t.Any:
    if not keys:
        return value
    if is_null(old):
        return old if value is None else {keys[0]: with_value(None, keys[1:], value)}
    if not isinstance(old, dict):
        raise CannotEdit(f"{name} is a template, or no dictionary")
    new = {**old, keys[0]: with_value(old.get(keys[0]), keys[1:], value, keys[0])}
    return {key: item for key, item in new.items() if item is not None}


class Document:
    """Each method that edits returns a new text."""

    def __init__(self, text: str) -> None:
        self.text, self.root = text, parse(text)
        self.value = meaning(self.root) if self.root else None
        self.newline = "\r\n" if "\r\n" in text else "\n"

    def changed(self, keys: Keys, value: t.Any) -> str:
        """``value`` is tagged, or None to remove the key. Raises CannotEdit unless only that value then differs."""
        wanted = with_value(self.value, keys, value)
        if wanted == self.value:
            return self.text
        for prepared in (self.text, self.with_anchor_merged(keys), self.with_aliases_copied(keys)):
            with contextlib.suppress(yaml.YAMLError):
                text = Document(prepared).spliced(keys, wanted)
                if Document(text).value == wanted:
                    return text
        raise CannotEdit("the file would not have the intended values afterwards")

    def renamed(self, keys: Keys, name: str) -> str:
        """The last key becomes ``name``. Raises CannotEdit."""
        nodes = self.along(keys)
        if len(nodes) <= len(keys):
            raise CannotEdit("the file does not have it by itself")
        key = nodes[-2].pairs()[keys[-1]][0]
        # YAML would take a name such as `on` or `no` for a boolean.
        written = name if yaml.safe_load(name) == name else f'"{name}"'
        return self.text[: key.start] + written + self.text[key.end :]

    def along(self, keys: Keys) -> list[Node]:
        """The root, and the value of each key as far as the text has it in that place."""
        nodes = [self.root] if self.root else []
        for key in keys:
            if not nodes or key not in nodes[-1].pairs():
                break
            nodes.append(nodes[-1].pairs()[key][1])
        return nodes

    def with_anchor_merged(self, keys: Keys) -> str:
        """`a: &x {...}` becomes `a: {<<: &x {...}}`, which can have values that the aliases do not get."""
        for node in self.along(keys[:-1])[1:]:
            if node.is_mapping and node.event.anchor:
                old = self.text[node.start : node.end]
                if not node.is_block:
                    return self.put(node.start, node.end, f"{{{MERGE}: {old}}}")
                deeper = re.sub(r"\n(?![\r\n])", "\n  ", old)
                start = len(self.text[: node.start].rstrip(" "))
                return self.put(start, node.end, f"{self.indentation(node)}{MERGE}: {deeper}")
        return self.text

    def with_aliases_copied(self, keys: Keys) -> str:
        """Each alias of something that the edit changes becomes a copy."""
        nodes, text = self.along(keys), self.text
        for last in (keys[-1], MERGE):
            for replaced in self.along([*keys[:-1], last])[len(keys) :]:
                nodes += replaced.walk()
        for node in reversed(list(self.root.walk()) if self.root else []):
            if node.target in nodes:
                text = text[: node.start] + flow(meaning(node)) + text[node.end :]
        return text

    def spliced(self, keys: Keys, wanted: t.Any) -> str:
        mappings = [node for node in self.along(keys[:-1]) if node.is_mapping]
        if not mappings:
            start = self.text if self.text.endswith("\n") else (self.text or "---") + self.newline
            return f"{start}{quoted(keys[0])}:{block(wanted[keys[0]], self.newline)}{self.newline}"
        depth = len(mappings)
        parent, name, value = mappings[-1], keys[depth - 1], value_at(wanted, keys[:depth])
        pairs = parent.pairs()
        if value is None:
            inherited = merged(meaning(pairs[MERGE][1])) if MERGE in pairs else {}
            if inherited.pop(name, None) is not None:
                return Document(self.replaced(parent, MERGE, inherited)).spliced(keys, wanted)
            return self.removed(mappings, keys) if name in pairs else self.text
        if name not in pairs and not parent.children and depth > 1:
            return self.replaced(mappings[-2], keys[depth - 2], {name: value})
        if name not in pairs:
            return self.added(parent, name, value)
        old = pairs[name][1]
        if old.target and old.target.is_mapping and depth < len(keys) and keys[depth] in value:
            return Document(self.put(old.start, old.end, f"{{{MERGE}: *{old.event.anchor}}}")).spliced(keys, wanted)
        return self.replaced(parent, name, value)

    def added(self, parent: Node, name: str, value: t.Any) -> str:
        if parent.is_block:
            end, indentation = self.line_end(parent.end), self.indentation(parent)
            return self.put(end, end, f"{indentation}{quoted(name)}:{block(value, indentation)}")
        end = parent.children[-1].end if parent.children else parent.end - 1
        return self.put(end, end, f"{', ' if parent.children else ''}{quoted(name)}: {flow(value)}")

    def replaced(self, parent: Node, name: str, value: t.Any) -> str:
        key, old = parent.pairs()[name]
        new = block(value, self.indentation(parent)) if parent.is_block else f" {flow(value)}"
        if "\n" not in new and not old.is_block and old.start < old.end:
            return self.put(old.start, old.end, new[1:])
        if not parent.is_block:
            return self.put(key.end, old.end, f":{new}")
        # The comment behind the key stays there.
        rest = self.text[key.end if old.is_block else old.end :]
        comment = re.match(r":?([ \t]+#[^\r\n]*)", rest)
        first, newline, others = new.partition(self.newline)
        return self.put(key.end, self.line_end(old.end), f":{first}{comment[1] if comment else ''}{newline}{others}")

    def removed(self, mappings: list[Node], keys: Keys) -> str:
        parent = mappings[-1]
        key, old = parent.pairs()[keys[-1]]
        if parent.is_block:
            text = self.put(self.text.rfind("\n", 0, key.start) + 1, self.next_line(old.end), "")
            if len(parent.pairs()) == 1 and len(keys) > 1:
                rest = Document(text)
                return rest.replaced(rest.along(keys[:-2])[-1], keys[-2], {})
            return text
        if comma := COMMA.match(self.text, old.end):
            return self.put(key.start, comma.end(), self.text[old.end : comma.start(1)])
        if len(parent.pairs()) > 1 and (comma := COMMA.match(self.text, parent.children[-3].end)):
            return self.put(comma.start(1), old.end, self.text[comma.end() : key.start].replace("#", " #", 1))
        return self.put(key.start, old.end, "")

    def put(self, start: int, end: int, new: str) -> str:
        return self.text[:start] + new + self.text[end:]

    def next_line(self, index: int) -> int:
        return self.text.find("\n", index) + 1 or len(self.text)

    def line_end(self, index: int) -> int:
        return index + len(self.text[index : self.next_line(index)].rstrip("\r\n"))

    def indentation(self, mapping: Node) -> str:
        return self.newline + " " * int(mapping.children[0].event.start_mark.column)
