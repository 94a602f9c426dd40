# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's variables, with the catalog and the run that follow from them."""

from __future__ import annotations

import collections
import functools
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ..._apps.load import catalog_of
from ..._base import hosts_off
from ..._base.inventory import left_out
from ..._catalog.catalog import Catalog, managed_hosts
from ..model import Entry, Values
from ..run import record
from ..run.state import Run, selected
from ..steps import calls


class Lazy(t.Mapping[str, t.Any]):
    """Each value is read once, at its first use."""

    def __init__(self, names: t.Collection[str], read: t.Callable[[str], t.Any]) -> None:
        self.names, self.read = names, functools.cache(read)

    def __getitem__(self, name: str) -> t.Any:
        return self.read(name)

    def __contains__(self, name: object) -> bool:
        return name in self.names

    def __iter__(self) -> t.Iterator[str]:
        return iter(self.names)

    def __len__(self) -> int:
        return len(self.names)


class Facts(Lazy):
    """Has by host what the engine has found, then the facts of unchanged tiers, then its variables."""

    def __init__(self, hosts: t.Collection[str], kept: record.Record, hostvars: Values) -> None:
        super().__init__(hosts, hostvars.__getitem__)
        self.kept = kept

    def __getitem__(self, host: str) -> Values:
        own, skipped = self.kept.facts.setdefault(host, {}), self.kept.unchanged.staged.get(host, {})
        return collections.ChainMap(own, skipped, self.read(host))


class Variables:
    def __init__(self, variables: Values, templar: t.Any, loader: t.Any = None) -> None:
        """Only the steps of the collection's own tiers need the ``loader``."""
        self.raw, self.templar, self.loader = variables, templar, loader
        self.variables = Lazy(variables, lambda name: templar.template(variables[name]))
        self.host = str(variables.get("inventory_hostname", ""))
        self.groups = variables.get("groups") or {}
        self.applications: dict[str, calls.Application] = {}

    def flag(self, name: str, default: bool = False) -> bool:
        return bool(boolean(self.variables.get(name, default), strict=False))

    def inspected(self, host: str) -> Values:
        """Returns what validation has found on a host. A result has no templates."""
        return t.cast(Values, self.raw["hostvars"].raw_get(host).get("validate_asked", {}))

    @functools.cached_property
    def catalog(self) -> Catalog:
        return catalog_of(self.raw, self.templar)

    @functools.cached_property
    def tiers(self) -> Catalog:
        """A renewal of certificates is about the tiers that have one."""
        found = selected(self.catalog, self.variables.get("rollout_only") or "")
        if self.flag("rollout_renews"):
            return {tier: entry for tier, entry in found.items() if entry["certificate"] is not None}
        return found

    @functools.cached_property
    def run(self) -> Run:
        # There are no hosts yet while a playbook is read.
        hostvars, kept = self.raw.get("hostvars"), record.read()

        facts = {} if hostvars is None else Facts(self.groups["all"], kept, hostvars)
        dry = self.flag("ansible_check_mode") or self.flag("plan_only")
        entries = t.cast(dict[str, Entry], selected(self.catalog) if facts else {})
        return Run(entries, facts, kept, self.flag("rollout_renews"), dry, hosts_off.names())

    @functools.cached_property
    def managed(self) -> list[str]:
        hosts = hosts_off.present(managed_hosts(self.catalog, self.groups))
        return [host for host in hosts if host not in self.left_out]

    @functools.cached_property
    def left_out(self) -> set[str]:
        return set(left_out(self.raw))
