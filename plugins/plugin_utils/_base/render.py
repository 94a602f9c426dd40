# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render a tree of templates on the controller and pack it for one module execution.

Private to this collection.
"""

from __future__ import annotations

import os
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.module_utils.common.text.converters import to_bytes
from ansible.template import trust_as_template

from ...module_utils._base.tree import TreeFile, encode_payload, is_secret
from . import ansible_internals
from .options import typed_variables
from .readers import MAX_FILE_BYTES

if t.TYPE_CHECKING:
    from ansible.plugins.action import ActionBase

SUFFIX = ".j2"

ModeOf = t.Callable[[str], str]


def role_paths(action: ActionBase) -> list[str]:
    """Returns the directories of the dependencies of the task's role, and last the role's own."""
    if not (paths := ansible_internals.role_paths(action._task)):
        raise AnsibleActionFail(f"{action._task.action} renders the templates of a role and can only be used inside one.")
    return paths


def role_path(action: ActionBase) -> str:
    """The directory of the role that the task belongs to."""
    return role_paths(action)[-1]


def role_variables(action: ActionBase, task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
    """The task's variables, with the options of its role and of that role's dependencies in their types."""
    return typed_variables(task_vars, dict.fromkeys(map(os.path.realpath, role_paths(action))), action._templar)


def list_tree(base: str) -> list[str]:
    """Paths of all files under a directory, relative to it, sorted. Empty where the directory does not exist.

    What Python compiled while a test imported a module is no file of the role.
    """
    found: list[str] = []
    for folder, folders, names in os.walk(base):
        folders[:] = [name for name in folders if name != "__pycache__"]
        below = folder[len(base) :].lstrip(os.sep)
        found.extend(os.path.join(below, name) for name in names if not name.endswith(".pyc"))
    return sorted(found)


def render_files(
    loader: t.Any,
    parent: t.Any,
    base: str,
    variables_of: t.Callable[[], dict[str, t.Any]],
    mode_of: ModeOf,
) -> list[TreeFile]:
    """Render every file under ``base``.

    ``X.j2`` is templated to ``X``; any other file is taken as it is. A file whose rendered text is blank is left out, so
    that a template can switch itself off. ``mode_of`` gives the octal mode of a path; one without read permission
    for others makes the file secret.
    """
    files: list[TreeFile] = []
    templar = None
    for source in list_tree(base):
        full = os.path.join(base, source)
        if source.endswith(SUFFIX):
            if templar is None:
                variables = variables_of()
                search = [base, os.path.dirname(base), *variables.get("ansible_search_path", [])]
                templar = parent.copy_with_new_env(searchpath=search, available_variables=variables)
            path = source[: -len(SUFFIX)]
            content = _render(loader, templar, full)
            if not content.strip():
                continue
        else:
            path = source
            with open(full, "rb") as stream:
                content = stream.read()
        files.append(_tree_file(path, content, mode_of(path)))
    return files


def read_extra(items: t.Sequence[t.Mapping[str, str]], mode_of: ModeOf) -> list[TreeFile]:
    """Files that are stored on the controller outside the role: ``path`` (in the tree) and ``src`` (on the controller)."""
    files = []
    for item in items:
        try:
            with open(to_bytes(item["src"]), "rb") as stream:
                content = stream.read(MAX_FILE_BYTES + 1)
        except OSError as exc:
            raise AnsibleActionFail(f"extra_files: cannot read {item['src']!r} on the controller: {exc.strerror}.") from exc
        if len(content) > MAX_FILE_BYTES:
            raise AnsibleActionFail(
                f"extra_files: {item['src']!r} is larger than {MAX_FILE_BYTES} bytes, the limit of a release. "
                "Mount such a file on the host, or read it from an S3 or HTTPS address."
            )
        files.append(_tree_file(item["path"], content, mode_of(item["path"])))
    return files


def read_variable(
    templar: t.Any,
    name: str | None,
    task_vars: t.Mapping[str, t.Any],
    mode_of: ModeOf,
) -> list[TreeFile]:
    """Files that a variable has, by path."""
    if not name:
        return []
    if name not in task_vars:
        raise AnsibleActionFail(f"files_from is {name!r}, and there is no such variable. Accepted is the name of a dictionary of paths and contents.")
    return files_of(templar.template(task_vars[name]), mode_of)


def files_of(contents: t.Mapping[str, t.Any], mode_of: ModeOf) -> list[TreeFile]:
    return [_tree_file(path, to_bytes(content), mode_of(path)) for path, content in contents.items()]


def pack(files: t.Sequence[TreeFile]) -> str:
    """The files as one opaque string (the only module argument that holds their content, marked no_log)."""
    return encode_payload(files)


def _tree_file(path: str, content: bytes, mode: str) -> TreeFile:
    return TreeFile(path=path, content=content, mode=mode, secret=is_secret(mode))


def _render(loader: t.Any, templar: t.Any, full: str) -> bytes:
    text = trust_as_template(loader.get_text_file_contents(full))
    try:
        rendered = templar.template(text, escape_backslashes=False, overrides={"trim_blocks": True})
    except Exception as exc:
        raise AnsibleActionFail(f"Cannot render {full}: {exc}") from exc
    return bytes(to_bytes("" if rendered is None else rendered, nonstring="simplerepr"))
