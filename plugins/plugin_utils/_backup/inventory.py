# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what a backup or a restore needs from a task's variables.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import functools
import typing as t

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from .._apps import databases
from .._apps.inventory import Applications, reported_by
from .._apps.load import catalog_of
from .._apps.volumes import of_image
from .._base import hosts_off
from .._catalog.catalog import Catalog
from . import holds, stores
from .options import Options


class Stores:
    """Only the options can be read without the defaults of the role platform."""

    def __init__(self, variables: t.Mapping[str, t.Any], templar: t.Any) -> None:
        self.variables, self.templar = variables, templar

    def value(self, name: str, default: t.Any) -> t.Any:
        return self.templar.template(self.variables[name]) if name in self.variables else default

    def is_set(self, name: str) -> bool:
        if name not in self.variables:
            advice = "Import the role novacorrente.platform.platform first."
            raise AnsibleError(f"The lookup backups needs the variable {name}. {advice}")
        return bool(boolean(self.value(name, False)))

    def of_host(self, host: str, name: str) -> t.Any:
        # A default of the role platform, which hostvars lacks.
        if name.startswith("__platform_"):
            return self.templar.template(self.variables[name])
        return self.variables["hostvars"][host].get(name) if name else None

    @functools.cached_property
    def options(self) -> Options:
        return Options.read(self.value)

    @functools.cached_property
    def catalog(self) -> Catalog:
        return catalog_of(self.variables, self.templar)

    @functools.cached_property
    def backups(self) -> dict[str, dict[str, t.Any]]:
        return stores.backups(self.catalog, self.is_set, self.of_host)

    def plan(self, tiers: t.Sequence[str], only: str) -> stores.RestorePlan:
        return stores.restore_plan(self.catalog, self.backups, tiers, only, hosts_off.names())

    def logins(self, tiers: t.Iterable[str]) -> dict[str, dict[str, t.Any]]:
        return stores.logins(self.catalog, tiers, self.of_host)

    def volumes(self, name: str) -> list[str]:
        """Returns the volumes that an application owns and that are backed up, as APPLICATION/VOLUME."""
        applications = Applications(self.variables, self.templar)
        declared: t.Iterable[str] = ()
        # Staging reports an image that cannot be had.
        with contextlib.suppress(AnsibleError):
            declared = applications.image_of(name).volumes
        app = applications.outline(name)
        found = {**of_image(app, declared), **app["volumes"]}
        own = [key for key, volume in found.items() if volume["backup"] and volume["from"] in ("", name)]
        return [f"{app['data_name']}/{key}" for key in own]

    def database_login(self, app: str, service: str) -> dict[str, t.Any]:
        """Returns an application's account in its database that takes dumps. ``service`` may be empty."""
        applications = Applications(self.variables, self.templar)
        target = databases.target_of(applications, app, service, databases.WITH_DUMPS)
        return databases.login_of(applications, app, target["service"])

    def users(self, tiers: t.Collection[str], only: str) -> list[str]:
        records: dict[str, t.Any] = {}
        for report in reported_by(self.variables).values():
            records.update(report["apps"])
        return holds.users(self.catalog, tiers, only, records)
