# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the extra variables of a run the types that were meant, whether they come from a survey, `-e` or a file.

YAML makes None, a date, a number or a boolean of many texts. ansible-core does so even with the `!unsafe '1.10'` that
AWX writes for an answer. Extra variables outrank set_fact, so they are corrected in place, before the first task.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import datetime
import functools
import os
import typing as t

import yaml
from ansible import context
from ansible.errors import AnsibleError
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import playbook_options as options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import LOADER, document_of

Nodes = dict[str, yaml.Node]
NOT_TEXT = (type(None), int, float, datetime.date)


def children(node: yaml.Node | None) -> Nodes:
    if not isinstance(node, yaml.MappingNode):
        return {}
    return {key.value: value for key, value in node.value}


def nodes_of(arguments: t.Iterable[str], loader: t.Any) -> Nodes:
    """How the arguments of `-e` spell each variable. key=value is text anyway, and a pipe cannot be read again."""
    found: Nodes = {}
    for argument in map(str, arguments):
        if argument.startswith("@") and os.path.isfile(path := os.path.abspath(os.path.expanduser(argument[1:]))):
            if document := document_of(loader, path):
                found.update(children(document.root))
        elif argument.startswith("{"):
            with contextlib.suppress(yaml.YAMLError):
                found.update(children(yaml.compose(argument, Loader=LOADER)))
    return found


def spelling(value: t.Any, node: yaml.Node | None) -> str | None:
    """The text that YAML has turned into this value, if the node has it."""
    if isinstance(node, yaml.ScalarNode) and isinstance(value, NOT_TEXT):
        with contextlib.suppress(yaml.YAMLError, ValueError):
            if str(yaml.load(node.value, Loader=LOADER)) == str(value):
                return str(node.value)
    return None


def unsafe_as_text(value: t.Any, node: yaml.Node | None) -> t.Any:
    """With the text of each `!unsafe '...'` that has lost it. 3 and true have lost nothing, and keep their types."""
    if isinstance(value, dict):
        nodes = children(node)
        for key, item in value.items():
            value[key] = unsafe_as_text(item, nodes.get(str(key)))
    elif isinstance(value, list) and isinstance(node, yaml.SequenceNode) and len(value) == len(node.value):
        value[:] = map(unsafe_as_text, value, node.value)
    elif isinstance(node, yaml.ScalarNode) and node.tag == "!unsafe" and node.style:
        text = spelling(value, node)
        if text is not None and (isinstance(value, datetime.date) or text.lower() != str(value).lower()):
            return text
    return value


def option_as_text(name: str, value: t.Any, node: yaml.Node | None) -> t.Any:
    if not isinstance(value, NOT_TEXT):
        return value
    text = spelling(value, node)
    if text is None and isinstance(value, float):
        raise AnsibleError(f"Nothing was changed. {name} is the number {value}; it has to be text in quotes.")
    return str(value) if text is None else text


def normalize(variables: dict[str, t.Any], nodes: Nodes) -> list[str]:
    """Changes ``variables``. Returns the names of others than options whose number is not spelled as it was given."""
    doubtful = []
    for name in list(variables):
        node = nodes.get(name)
        value = unsafe_as_text(variables[name], node)
        if name in options.ALL and value is None:
            value = ""
        elif name in options.TEXTS:
            value = option_as_text(name, value, node)
        elif not isinstance(value, bool | None) and spelling(value, node) not in (None, str(value)):
            # init reads all its answers as text.
            if name.startswith("init_"):
                value = spelling(value, node)
            elif isinstance(value, float):
                doubtful.append(name)
        variables[name] = value
        # A survey of AWX sends a blank answer. In a shell, an empty tier is more likely a variable that was not set.
        is_blank_answer = name == "tier" and "awx_job_id" in variables
        if (name in options.WITH_DEFAULT or is_blank_answer) and value == "":
            del variables[name]
    return doubtful


@functools.cache
def normalize_run(loader: t.Any) -> None:
    """For the main process. Ansible loads the extra variables once, and all plays and workers use that dictionary."""
    variables = load_extra_vars(loader)
    for name in normalize(variables, nodes_of(context.CLIARGS.get("extra_vars") or (), loader)):
        Display().warning(f"{name} is read as a number, so that 1.10 would be 1.1. If it is text, put it in quotes.")
