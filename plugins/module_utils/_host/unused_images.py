# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which images a host and the registry can do without. Pure. Private to this collection."""

from __future__ import annotations

import typing as t

from .._release.model import repo_digest

# Seconds for which an image may wait in the registry for its rollout or its release test.
GRACE = 86400


class Stored(t.NamedTuple):
    """An image in the registry."""

    name: str
    digest: str
    tags: t.Sequence[str]
    pushed: float


def name_of(reference: str) -> str:
    """The last part of an image's repository."""
    return reference.partition("@")[0].rpartition("/")[2].partition(":")[0]


def digest_of(reference: str) -> str:
    return reference.partition("@")[2]


def in_registry(
    stored: t.Sequence[Stored],
    needed: t.Container[str],
    spared: t.Container[str],
    now: float,
) -> list[Stored]:
    """Only images from a lock file, whose one tag is made of their name and digest. ``needed`` has digests."""
    newest: dict[str, float] = {}
    for image in stored:
        if image.digest in needed:
            newest[image.name] = max(image.pushed, newest.get(image.name, 0))
    found = []
    for image in stored:
        is_ours = list(image.tags) == [f"{image.name}-{image.digest.partition(':')[2][:16]}"]
        waits = image.pushed > max(newest.get(image.name, 0), now - GRACE)
        if is_ours and not waits and image.digest not in needed and image.name not in spared:
            found.append(image)
    return found


def in_engine(
    listed: t.Iterable[t.Mapping[str, t.Any]],
    kept: t.Collection[str],
    spared: t.Container[str],
) -> list[str]:
    """``listed`` is the engine's list. Only images without a tag, of repositories that a ``kept`` one belongs to."""
    needed = set(map(digest_of, kept))
    repositories = {repo_digest(reference).partition("@")[0] for reference in kept}
    found = []
    for image in listed:
        references = image.get("RepoDigests") or []
        # The image store of containerd lists a reference by digest among the tags.
        has_tag = any("@" not in tag and tag != "<none>:<none>" for tag in image.get("RepoTags") or ())
        if has_tag or needed.intersection(map(digest_of, references)):
            continue
        for reference in references:
            repository = reference.partition("@")[0].replace("/preview-", "/app-")
            if repository in repositories and name_of(reference) not in spared:
                found.append(reference)
    return found
