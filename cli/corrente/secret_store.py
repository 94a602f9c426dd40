# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the file of secrets together with the entries of platform_apps that refer to it."""

from __future__ import annotations

import base64
import contextlib
import fcntl
import functools
import os
import re
import typing as t
import zlib

from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import external, references, services, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import secret_templates
from corrente import variables
from corrente.edits import Entries, Template
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project


def variable_for(app: str, keys: t.Sequence[str]) -> str:
    """No application's name has two underscores in a row, so no two get the same variable."""
    place = keys[1] if keys[0] == "secrets" else "/".join(keys)
    name = re.sub(r"\W+", "_", place, flags=re.ASCII)
    suffix = "" if name == place else f"_{zlib.crc32(place.encode()):08x}"
    return f"vault_{app.replace('-', '_')}__{name}{suffix}"


def users_of(inventory: Inventory) -> dict[str, set[str]]:
    """By variable, the applications and the other variables whose templates name it."""
    found: dict[str, set[str]] = {}
    for host in inventory.groups["all"]:
        raw = dict(inventory.hostvars.raw_get(host))
        apps = raw.pop("platform_apps") if isinstance(raw.get("platform_apps"), dict) else {}
        for user, value in [*raw.items(), *apps.items()]:
            for text in secret_templates.templates_in(value):
                for name in secret_templates.names_in(text):
                    found.setdefault(name, set()).add(user)
    return found


def application_of(inventory: Inventory, app: str | None, otherwise: str = "") -> str:
    names = inventory.applications()
    if app is not None:
        inventory.application(app)
        return app
    if len(names) != 1:
        cause = f"platform_apps has {', '.join(names) or 'no application'}."
        raise Failure(cause, f"Name an application with --app. {otherwise}")
    return names[0]


def deployment_of(inventory: Inventory, apps: t.Sequence[str]) -> str:
    """Returns the command that rolls out a change of these entries. Empty ``apps`` stand for the whole inventory."""
    extended = [inventory.application(other, "extends").get("extends") for other in inventory.applications()]
    return inventory.project.command(f"deploy {apps[0]}" if len(apps) == 1 and apps[0] not in extended else "deploy")


def check_variable(key: str, name: str, value: str) -> None:
    try:
        spec.KEYS[key].read({name: value})
    except Problem as refused:
        raise Failure(f"{name!r} cannot be in {key}.", f"Accepted is {refused.accepted}.") from None


class Store:
    """Nothing is written before `save`."""

    def __init__(self, inventory: Inventory) -> None:
        self.inventory = inventory
        self.changes: dict[str, str] = {}
        self.references_of = functools.cache(self._references_of)
        self.lineage_of = functools.cache(self._lineage_of)

    @functools.cached_property
    def entries(self) -> Entries:
        return Entries(self.inventory)

    @functools.cached_property
    def file(self) -> files.VaultFile | files.SopsFile:
        vault, sops = (self.inventory.project.directory / name for name in (files.VAULT_FILE, files.SOPS_FILE))
        if vault.exists() == sops.exists():
            create = f"Run {self.inventory.project.command('playbook secrets')}."
            advice = "Move all secrets into one of them." if vault.exists() else create
            raise Failure(f"The inventory needs exactly one of {vault} and {sops}.", advice)
        return files.SopsFile(str(sops)) if sops.exists() else files.VaultFile(str(vault), self.inventory.loader)

    @functools.cached_property
    def stored(self) -> dict[str, t.Any]:
        return self.file.read()

    def would_template(self, value: str) -> bool:
        """SOPS has no !unsafe."""
        return isinstance(self.file, files.SopsFile) and bool(secret_templates.MARKERS.search(value))

    def hidden(self, app: str, keys: t.Sequence[str], value: t.Any) -> t.Any:
        """A value of an entry, with a reference to the file of secrets in place of each Secret."""
        if isinstance(value, dict):
            return {key: self.hidden(app, [*keys, key], item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.hidden(app, [*keys, str(index)], item) for index, item in enumerate(value)]
        if not isinstance(value, variables.Secret):
            return value
        variable = variable_for(app, keys)
        if self.would_template(value):
            # Under another name, so that the entry never decodes a value that is not encoded.
            self.changes[f"{variable}__base64"] = base64.b64encode(value.encode()).decode()
            return Template(f"{{{{ {variable}__base64 | b64decode }}}}")
        self.changes[variable] = str(value)
        return Template(f"{{{{ {variable} }}}}")

    def _references_of(self, app: str) -> list[str]:
        """The ${...} that an application may use."""
        keys = ("uses", "secrets")
        read = spec.parse(app, self.inventory.view().application(app, keys), keys)[0]
        providers = services.providers_of(self.inventory.catalog)
        return [*references.templates_of(read["uses"], providers), *external.values_of(read["external"])]

    def escaped(self, app: str, name: str, value: str) -> str:
        if not references.NAMED.search(value):
            return value
        providers, known = services.providers_of(self.inventory.catalog), self.references_of(app)
        for reference in references.names_in(value, references.NAMED):
            if reference not in known and reference in references.templates_of(providers, providers):
                cause = f"{name} has a ${{...}} of a service that {app} does not use, which validation refuses."
                raise Failure(cause, "Add the service to `uses` first.")
        return variables.for_secrets(value, known)

    def without_references(self, app: str, value: str) -> str:
        """Returns a value without the ${...} that the platform fills in, and without the login that they form."""
        known = self.references_of(app) if references.NAMED.search(value) else ()
        filled = references.NAMED.sub(lambda match: "\0" if match[2] in known else match[0], value)
        return re.sub(r"(//[^/:@]*)?:\0@|\0", "", filled)

    def for_env(self, app: str, name: str, value: str) -> str:
        """Escapes each ${...} but the references of the application. Raises Failure for one of another service."""
        self.escaped(app, name, value)
        known = self.references_of(app) if references.NAMED.search(value) else ()
        return references.REFERENCE.sub(lambda match: match[0] if match[2] in known else f"${match[0]}", value)

    def _lineage_of(self, app: str) -> list[str]:
        """Returns an application, and the entries that it extends."""
        return [app, *(self.inventory.view().bases_of(app) if self.inventory.application(app, "extends") else ())]

    def owner_of(self, app: str, key: str, name: str) -> str:
        """Returns the entry from which an application has a variable, if that has it in ``key``."""
        for each in self.lineage_of(app):
            if self.entries.has(each, "env", name) or self.entries.has(each, "secrets", name):
                return each if self.entries.has(each, key, name) else ""
        return ""

    def written(self, app: str, key: str, name: str) -> str | None:
        """Returns the text of an application's variable before templating."""
        return self.entries.written(owner, key, name) if (owner := self.owner_of(app, key, name)) else None

    def set_secret(self, app: str, name: str, value: str) -> None:
        check_variable("secrets", name, value)
        secret = variables.Secret(self.escaped(app, name, value))
        if self.entries.has(app, "env", name):
            self.entries.unset(app, ["env", name])
        self.entries.set(app, ["secrets", name], self.hidden(app, ["secrets", name], secret))

    def save(self) -> None:
        """Secrets first: after an interruption no entry refers to one that is missing."""
        changes = {name: value for name, value in self.changes.items() if self.stored.get(name) != value}
        if changes:
            self.file.update(changes)
        self.entries.save()


@contextlib.contextmanager
def opened(project: Project) -> t.Iterator[Store]:
    """One command at a time, or the second would write the file without the first one's secret."""
    directory = os.open(project.directory, os.O_RDONLY)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX)
        yield Store(Inventory(project))
    except (AnsibleError, OSError) as error:
        raise Failure(str(error), "Fix that, and try again.") from None
    finally:
        os.close(directory)
