# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells from Git and from the files whether an application has to be built again, and which tag its image gets."""

from __future__ import annotations

import hashlib
import json
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.git import git
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import (
    build_context,
    build_sources,
    checkout_gaps,
)

# The lock file is there, so each build would change its own input.
INVENTORIES = "inventories"


class Revision(t.NamedTuple):
    """``content`` is a hash of all that goes into the build."""

    tag: str
    content: str


class SourceBuild(Build):
    """A dictionary in registry_sources. Several may share a context, so only the files that Docker gets count."""


def content_of(path: str) -> str:
    if os.path.islink(path):
        return f"link {os.readlink(path)}"
    if not os.path.isfile(path):
        return ""
    with open(path, "rb") as stream:
        return f"{os.stat(path).st_mode & 0o100} {hashlib.file_digest(stream, 'sha256').hexdigest()}"


def source_revision(build: Build, contents: t.Mapping[str, str], context: str, dockerfile: str) -> Revision:
    """It does not depend on Git's state, so a commit builds nothing."""
    rules, sent = build_context.rules_for(context, dockerfile), {}
    for name, content in contents.items():
        if content and not build_context.is_ignored(name, rules):
            sent[name] = content
    inputs = json.dumps([build.inputs(), content_of(dockerfile), sent], sort_keys=True)
    content = hashlib.sha256(inputs.encode()).hexdigest()[:16]
    return Revision(content[:12], content)


def revision_of(build: Build, base: str) -> Revision:
    """``base`` is the project's directory. Raises ImageError."""
    context = os.path.realpath(os.path.join(base, build.context))
    dockerfile = os.path.realpath(os.path.join(context, build.dockerfile))
    if not os.path.isfile(dockerfile):
        name = os.path.relpath(dockerfile, os.path.realpath(base))
        checkout_gaps.refuse_gaps(base, lambda path, _is_folder: f"{name}/".startswith(f"{path}/"))
        place = "registry_sources" if isinstance(build, SourceBuild) else "the application's key build"
        raise ImageError(f"There is no {build.dockerfile} in {context}. Correct {place}.")
    inventories = os.path.relpath(os.path.realpath(os.path.join(base, INVENTORIES)), context)
    contents, known = {}, build_sources.files_in(context)
    copied = [os.path.join(context, name) for name in build_sources.checked(build, context, dockerfile, known).counted]
    for path in [dockerfile, *known, *copied]:
        name = os.path.relpath(path, context)
        if not name.startswith(f"{inventories}/"):
            contents[name] = content_of(path)
    if isinstance(build, SourceBuild):
        return source_revision(build, contents, context, dockerfile)
    commit = git(context, "rev-parse", "--verify", "HEAD")[:12]
    excluded = [] if inventories.startswith("..") else [f":(exclude){inventories}"]
    changes = git(context, "status", "--porcelain", "--untracked-files=normal", "--", ".", *excluded)
    is_committed = bool(git(os.path.dirname(dockerfile), "ls-files", "--", dockerfile))
    is_dirty = not commit or bool(changes) or not is_committed
    inputs = json.dumps([build.inputs(), contents, is_dirty], sort_keys=True)
    content = hashlib.sha256(inputs.encode()).hexdigest()[:16]
    return Revision(f"{commit}-dirty-{content[:8]}".lstrip("-") if is_dirty else commit, content)
