# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of previews, the options of playbooks/preview.yml, and its output. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.preview_proxy import DOMAIN
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import USER_NAME, App
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.tables import aligned
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import frontends

NAME = v.matching(r"(?=.{1,32}$)[a-z0-9]+(-[a-z0-9]+)*", "at most 32 small letters, digits and single hyphens")
HOURS = v.number(0.01, 720, float)
COLUMNS = ("name", "app", "url", "expires")
Values = t.Mapping[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Settings:
    domain: str
    limit: int
    hours: float


def option(values: Values, name: str, read: v.Reader, default: t.Any = "") -> t.Any:
    """An empty one was not given. Raises Problem."""
    value = values.get(name)
    return v.parts([(name, read, default if value in (None, "") else value)])[0]


def logins(value: t.Any) -> None:
    """No password gets into the problem."""
    accepted = "a dictionary of user names and passwords of at least 12 characters"
    if not isinstance(value, t.Mapping) or not value:
        raise Problem("", None, "has no login", accepted)
    for user, password in value.items():
        name = USER_NAME(user)
        if not isinstance(password, str) or len(password) < 12:
            raise Problem(f".{name}", None, "is too short", accepted)


def settings_of(values: Values) -> Settings:
    """Raises Problem."""
    domain = v.matching(DOMAIN.pattern, "a domain in small letters whose names lead to the edge, such as preview.example.net")
    found = Settings(
        option(values, "platform_preview_domain", domain),
        option(values, "platform_preview_limit", v.number(1, 30)),
        option(values, "platform_preview_hours", HOURS),
    )
    option(values, "platform_preview_logins", logins)
    return found


def chosen(apps: t.Mapping[str, App], wanted: str, domain: str) -> list[str]:
    """Returns the application of a preview, and then its frontends. ``wanted`` may be one of those.

    ``domain`` is production's. Raises Problem.
    """
    web = [name for name, app in apps.items() if frontends.has_pages(app)]
    masked = [name for name in web if apps[name]["copies"]["mask"] is not None]
    joining = {name: frontends.names_of(name, apps, domain) for name in masked or web}
    with_data = [name for name in joining if not frontends.can_be_frontend(apps[name], apps)]
    if wanted:
        backends = [name for name in with_data if wanted in joining[name]]
        candidates = backends if len(backends) == 1 else [wanted]
    else:
        candidates = [name for name in joining if not any(name in joining[other] for other in with_data)]
    if len(candidates) != 1 or candidates[0] not in web:
        problem = "is no application with pages" if wanted else "is missing"
        raise Problem("preview_app", wanted or None, problem, f"one of {', '.join(masked or web) or 'none'}")
    if candidates[0] not in masked:
        accepted = "a command that removes personal data, or false if previews may show the data as they are"
        raise Problem(f"platform_apps.{candidates[0]}.copies.mask", None, "is missing", accepted)
    return [candidates[0], *joining[candidates[0]]]


def table(previews: t.Sequence[Values]) -> list[str]:
    """Returns a line for each application of each preview."""
    rows: list[t.Sequence[str]] = [COLUMNS]
    for preview in previews:
        urls = preview.get("urls") or {preview["app"]: preview["url"]}
        rows += [(preview["name"], app, url, preview["expires"]) for app, url in urls.items()]
    return list(aligned(rows)) if previews else ["There are no previews."]
