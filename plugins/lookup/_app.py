# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Returns a `part` of an application for the current host: by default its settings, without variables and secrets."""

from __future__ import annotations

DOCUMENTATION = "{name: _app, short_description: Private, description: It may change.}"

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import client_certificate, databases, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        applications, service = Applications(variables or {}, self._templar), kwargs.get("service", "")

        def account(name: str) -> dict[str, str]:
            fields = applications.fields(name, service, applications.read(name, spec.SHAPING)["uses"][service])
            return {key: fields[key] for key in ("username", "password")}

        readers: dict[str, t.Callable[[str], t.Any]] = {
            "settings": applications.settings_for_role,
            "release": applications.release,
            "record": applications.record,
            "logins": applications.logins,
            "preview_logins": lambda name: applications.hashed(name, applications.inventory.value("platform_preview_logins", {})),
            "preview_tokens": lambda _name: applications.preview_tokens(),
            "maintenance_token": applications.maintenance_token,
            "client_certificate": lambda name: client_certificate.with_key(applications.seeds()[0], name),
            "probe_session": applications.probe_session,
            "account": account,
            "database": lambda name: databases.target_of(applications, name, service, databases.WITH_DUMPS),
        }
        return [readers[kwargs.get("part", "settings")](str(name)) for name in terms]
