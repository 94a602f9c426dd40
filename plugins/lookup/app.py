# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: an application of platform_apps as the role app needs it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: app
short_description: An application's settings, or the files of its release
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads an entry of C(platform_apps) for the current host, and fails with all that is wrong with it. For use in the role C(app).
options:
  _terms:
    description: Names of applications.
    required: true
  part:
    description:
      - V(settings) gives its keys with their defaults, without C(env) and the secrets.
      - V(release) gives C(images), C(from_image) and C(files), the Compose files and secrets by path. The image's tag is resolved to a digest once per run.
      - V(logins) gives the text of the edge's password file for it, and V(preview_logins) that of previews.
      - V(preview_tokens) gives the value of each user's login cookie for previews.
      - V(record) gives what a member notes about its data and its routes.
      - V(maintenance_token) gives the secret with which a request passes its maintenance page.
      - V(probe_session) gives that key with its password, and the host name of each of its paths.
      - V(account) gives its C(username) and C(password) in O(service).
      - V(database) gives C(service) and C(hosts) of the database that takes a dump, and V(database_login) its account there, with the password.
      - V(client_certificate) gives the certificate and key with which the tier of that name connects to pods.
    type: str
    choices: [settings, release, record, logins, preview_logins, preview_tokens, maintenance_token, probe_session,
              account, database, database_login, client_certificate]
    default: settings
  service:
    description: The service of V(account), and of V(database) and V(database_login), if the application has several.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Show the host ports of an application
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.app', 'backend').slots }}"
"""

RETURN = r"""
_list:
  description: One dictionary or text for each name.
  type: list
  elements: raw
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import client_certificate, databases, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        self.set_options(direct=kwargs)
        applications = Applications(variables or {}, self._templar)

        def database(name: str) -> dict[str, t.Any]:
            return databases.target_of(applications, name, self.get_option("service"), databases.WITH_DUMPS)

        def account(name: str) -> dict[str, str]:
            service = self.get_option("service")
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
            "database": database,
            "database_login": lambda name: databases.login_of(applications, name, database(name)["service"]),
        }
        return [readers[self.get_option("part")](str(name)) for name in terms]
