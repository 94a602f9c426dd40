# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `build` of an application, whose image playbooks/images.yml builds and locks. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

PATH = v.matching(r"[\w@+./ -]*[\w@+./-]", "a path of letters, digits, spaces and @+./_-, such as . or backend")
SECRET_ID = v.matching(r"\w[\w.-]*", "ids of letters, digits and ._-")
# Among the keys that Inventory.application resolves, it asks for the secrets of `build`.
WITH_SECRETS = "build.secrets"


def secret(value: t.Any) -> str:
    if not (found := v.variable(value)).strip():
        raise Problem("", None, "is empty", 'a text, such as "{{ vault_npm_token }}"')
    return found


OPTIONS = v.record(
    context=(PATH, "."),
    dockerfile=(PATH, "Dockerfile"),
    target=(v.matching(r"\w[\w.-]*", "the name of a stage of the Dockerfile"), ""),
    args=(v.dict_of(v.matching(r"[A-Za-z_]\w*", "a name of letters, digits and underscores"), v.variable), {}),
    secrets=(v.dict_of(SECRET_ID, secret), {}),
)


@dataclasses.dataclass(frozen=True)
class Build:
    """``context`` is relative to the project, and ``dockerfile`` to the context."""

    context: str
    dockerfile: str = "Dockerfile"
    target: str = ""
    args: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    secrets: t.Mapping[str, str] = dataclasses.field(default_factory=dict, repr=False)

    def inputs(self) -> dict[str, t.Any]:
        """What decides whether to build again. A new token does not."""
        return dict(without_secrets(dataclasses.asdict(self)))


class Built(str):
    """An `image` that comes from the lock file."""


def without_secrets(value: t.Any) -> t.Any:
    return {key: value[key] for key in value if key != "secrets"} if isinstance(value, t.Mapping) else value


def build_of(value: t.Any) -> Build:
    """Raises Problem."""
    try:
        return Build(**OPTIONS(value if isinstance(value, t.Mapping) else {"context": PATH(value)}))
    except Problem as refused:
        for each in refused.each():
            # A list or a dictionary in the wrong place may have the secrets in it.
            if each.variable.startswith(".secrets") or isinstance(each.value, (list, t.Mapping)):
                each.value = None
        raise


def read(value: t.Any) -> dict[str, t.Any]:
    """The secrets are checked and left out, because an application's settings reach facts and templates."""
    return build_of(value).inputs()


def image_name(app: str) -> str:
    """Its name in platform_images, where one such as `frontend` has a meaning for a tier."""
    return f"app-{app}"
