# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the release of a member, and makes the call that stages it. The same for a job's timer."""

from __future__ import annotations

import time

from ansible.errors import AnsibleError

from ..._apps.inventory import Applications
from ..._base.release_files import mode_of, rendered
from ..._base.render import files_of
from ..._base.values import plain
from ..calls.kinds import StageRelease
from ..calls.requests import Call
from ..model import Json, Values
from ..steps.context import Unresolved
from .roles import Role

# The proxy takes up a renewed certificate without a restart.
RELOAD = {"service": "proxy", "command": ["/.platform/busybox", "sh", "/etc/platform/certificate.sh"]}


def of_application(role: Role, tier: str) -> StageRelease:
    """Returns the call for an application. ``role`` is the role app."""
    try:
        applications = Applications(role.variables, role.templar)
        settings, release = plain(applications.settings_for_role(tier)), applications.release(tier)
    except AnsibleError as error:
        raise Unresolved(str(error)) from None
    options = {
        "owner": settings["owner"],
        "images": release["images"],
        "hints": role.value("__app_hints"),
        "from_image": release["from_image"],
        "reload": [RELOAD] if settings["kind"] == "web" else [],
    }
    if settings["starts_first"]:
        options["slots"] = settings["slots"]
    return staging(role, tier, options, release["files"], {"__app_settings": settings})


def of_service(role: Role, tier: str) -> StageRelease:
    """Returns the call for one of the collection's own tiers, with the options that its role states."""
    options = role.value(f"__{tier}_release_options")
    files = role.value(options.pop("files_from")) if "files_from" in options else {}
    return staging(role, tier, options, files, {})


def timer(role: Role) -> Call:
    """Returns the call that schedules a job. ``role`` is the role app."""
    return Call("files", role.tree(role.value("__app_timer_options")))


def checks(role: Role, tier: str) -> list[Call]:
    """Returns the calls that check a staged release. The role may state them, as options by module."""
    name = f"__{tier}_release_checks"
    return [Call(module, options) for module, options in role.value(name).items()] if name in role.variables else []


def staging(role: Role, tier: str, options: Json, files: Values, more: Json) -> StageRelease:
    """Adds the ``files`` and the role's templates, which get ``more`` variables, to the ``options``."""
    variables = role.typed(**more)
    try:
        content = rendered(role.loader, role.templar, role.path, variables, files_of(files, mode_of))
        options = plain({**options, **content})
    except AnsibleError as error:
        raise Unresolved(str(error)) from None
    since = None
    if tier == role.value("platform_restart"):
        since = role.variables["rollout"].get("started") or time.time()
    root = str(role.value("platform_root"))
    return StageRelease(tier=tier, root=root, options=options, restarted_since=since)
