# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `build` of an application, whose image playbooks/images.yml builds and locks. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v

PATH = v.matching(r"[\w@+./ -]*[\w@+./-]", "a path of letters, digits, spaces and @+./_-, such as . or backend")
OPTIONS = v.record(
    context=(PATH, "."),
    dockerfile=(PATH, "Dockerfile"),
    target=(v.matching(r"\w[\w.-]*", "the name of a stage of the Dockerfile"), ""),
    args=(v.dict_of(v.matching(r"[A-Za-z_]\w*", "a name of letters, digits and underscores"), v.variable), {}),
)


@dataclasses.dataclass(frozen=True)
class Build:
    """``context`` is relative to the project, and ``dockerfile`` to the context."""

    context: str
    dockerfile: str = "Dockerfile"
    target: str = ""
    args: t.Mapping[str, str] = dataclasses.field(default_factory=dict)


class Built(str):
    """An `image` that comes from the lock file."""


def read(value: t.Any) -> dict[str, t.Any]:
    """The fields of a Build."""
    return dict(OPTIONS(value if isinstance(value, t.Mapping) else {"context": PATH(value)}))


def image_name(app: str) -> str:
    """Its name in platform_images, where one such as `frontend` has a meaning for a tier."""
    return f"app-{app}"
