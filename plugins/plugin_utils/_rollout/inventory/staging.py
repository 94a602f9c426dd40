# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the call that stages the release of an application, for the engine and for the role app."""

from __future__ import annotations

import os
import time
import typing as t

from ..._apps.inventory import Applications
from ..._apps.load import APP_ROLE
from ..._base.options import typed_variables
from ..._base.release_files import mode_of, rendered
from ..._base.render import files_of
from ..._base.values import plain
from ..._catalog.sources import ROLES, role_variables
from ..calls.kinds import StageRelease
from ..model import Values
from ..steps.calls import Call
from .inputs import Inputs

# The proxy takes up a renewed certificate without a restart.
RELOAD = {"service": "proxy", "command": ["/.platform/busybox", "sh", "/etc/platform/certificate.sh"]}


def staging_call(inputs: Inputs, loader: t.Any, tier: str, rollout: Values) -> Call:
    """``rollout`` is the variable of that name, which a plan does not have."""
    own = role_variables(loader, APP_ROLE, "vars")
    variables = {**role_variables(loader, APP_ROLE), **inputs.raw, **own, "tier": tier}
    applications = Applications(variables, inputs.templar.copy_with_new_env(available_variables=variables))
    settings, release = plain(applications.settings_for_role(tier)), applications.release(tier)

    roles = [os.path.realpath(path) for path in (os.path.join(ROLES, "platform"), APP_ROLE)]
    variables = typed_variables({**variables, "__app_settings": settings}, roles, inputs.templar)
    arguments = {
        "owner": settings["owner"],
        "images": release["images"],
        "hints": own["__app_hints"],
        "from_image": release["from_image"],
        "reload": [RELOAD] if settings["kind"] == "web" else [],
        **rendered(loader, inputs.templar, APP_ROLE, variables, files_of(release["files"], mode_of)),
    }
    if settings["starts_first"]:
        arguments["slots"] = settings["slots"]
    since = rollout.get("started") or time.time() if tier == inputs.variables["platform_restart"] else None
    root = str(inputs.variables["platform_root"])
    return StageRelease(tier=tier, root=root, options=plain(arguments), restarted_since=since)
