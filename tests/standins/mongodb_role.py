# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates of the role mongodb, rendered with its secrets."""

from __future__ import annotations

import typing as t

import templates

SECRETS = {name: f"{name}-of-this-test" for name in ("mongodb_admin_password", "mongodb_api_password", "mongodb_applier_password")}
KEY, OTHER_KEY = "dR4kWz8TnX2vLq6MhY9pJc3GbS7fKt5N", "Vu7yQm3HxZ9sBw2KdP6nRf8JtC4gLa5E"


def render(path: str, **changes: t.Any) -> str:
    return str(templates.render("mongodb", path, mongodb_keyfile=KEY, **SECRETS, **changes))
