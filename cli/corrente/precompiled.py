# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the compiled templates and the parsed metadata of the installed code, as Python keeps its bytecode.

Ansible compiles a template at each use. No value is ever kept, and a project's own templates stay in memory.
The hooks into Ansible and dataclasses are private there. Without them the command only takes longer.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import marshal
import os
import pathlib
import sys
import tempfile
import typing as t

import jinja2
from ansible.release import __version__ as ansible_version

# The settings that a template may override.
SETTINGS = (
    *(f"{tag}_{side}_string" for tag in ("block", "variable", "comment") for side in ("start", "end")),
    "line_statement_prefix",
    "line_comment_prefix",
    "trim_blocks",
    "lstrip_blocks",
    "newline_sequence",
    "keep_trailing_newline",
)
# About ten times what one version of the collection needs.
MOST_ENTRIES = 5000
VERSIONS = f"{sys.version} {ansible_version} {jinja2.__version__}"


class Store:
    """Results by a hash of their source. `of_file` keeps only those of the roles in ``collection``."""

    def __init__(self, collection: pathlib.Path) -> None:
        self.folders = (f"{collection}/roles/", f"{collection.resolve()}/roles/")
        self.entries: dict[bytes, bytes] = {}
        self.has_changed = False

    def load(self, file: pathlib.Path) -> None:
        """The file has code, so it counts only if it is whole, and nobody else could have written it."""
        with contextlib.suppress(OSError), file.open("rb") as stream:
            status, checksum, content = os.fstat(stream.fileno()), stream.read(32), stream.read()
            if status.st_uid == os.geteuid() and not status.st_mode & 0o022 and checksum == digest_of(content):
                self.entries = marshal.loads(content)

    def save(self, file: pathlib.Path) -> None:
        if not self.has_changed:
            return
        content = marshal.dumps(self.entries if len(self.entries) <= MOST_ENTRIES else {})
        with contextlib.suppress(OSError):
            file.parent.mkdir(0o700, parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(dir=file.parent) as folder:
                new = pathlib.Path(folder, file.name)
                new.touch(0o600)
                new.write_bytes(digest_of(content) + content)
                new.replace(file)

    def get(self, source: object, make: t.Callable[[], t.Any]) -> t.Any:
        key = digest_of(repr(source).encode())
        if key in self.entries:
            return marshal.loads(self.entries[key])
        made = make()
        # YAML may have a date, which marshal does not take.
        with contextlib.suppress(ValueError):
            self.entries[key], self.has_changed = marshal.dumps(made), True
        return made

    def of_file(self, path: str, source: object, make: t.Callable[[], t.Any], /) -> t.Any:
        return self.get(source, make) if os.path.normpath(path).startswith(self.folders) else make()


def digest_of(content: bytes) -> bytes:
    return hashlib.sha256(VERSIONS.encode() + content).digest()


def keep_routing(store: Store) -> None:
    """Ansible parses its table of renamed plugins at each start."""
    from ansible.utils.collection_loader import _collection_finder

    if parse := vars(_collection_finder).get("_meta_yml_to_dict"):
        vars(_collection_finder)["_meta_yml_to_dict"] = lambda text, name: store.get(text, lambda: parse(text, name))


def keep_dataclasses(store: Store) -> None:
    """Python writes and compiles the methods of each dataclass at each start. Their source has only names."""

    def run(source: str, *namespaces: t.Any) -> None:
        exec(store.get(source, lambda: compile(source, "<string>", "exec", dont_inherit=True)), *namespaces)

    vars(dataclasses)["exec"] = run


def keep_role_metadata(store: Store) -> None:
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import roles

    roles.remembered = store.of_file


def keep_templates(store: Store) -> None:
    try:
        from ansible._internal._datatag._tags import Origin
        from ansible._internal._templating._jinja_bits import AnsibleEnvironment, _TemplateCompileContext
        from ansible._internal._templating._jinja_common import _TemplateConfig
    except ImportError:
        return
    compiled: dict[tuple[t.Any, ...], t.Any] = {}
    original = AnsibleEnvironment.compile

    def compile_once(environment: t.Any, source: t.Any, *more: t.Any, **options: t.Any) -> t.Any:
        context = _TemplateCompileContext.current(optional=True)
        if more or options or context is None or not isinstance(source, str):
            return original(environment, source, *more, **options)
        settings = [getattr(environment, name) for name in SETTINGS]
        settings += [getattr(_TemplateConfig, "allow_embedded_templates", None), *environment.extensions]
        key = (source, context.escape_backslashes, *settings)
        if key not in compiled:
            path = getattr(Origin.get_tag(source), "path", None) or ""
            compiled[key] = store.of_file(path, key, lambda: original(environment, source))
        return compiled[key]

    AnsibleEnvironment.compile = compile_once  # type: ignore[method-assign, assignment]
