# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the variables of a tier's role, and the options that its task files give to a module.

So the options of a gate are written once, for rollouts and for the playbooks that include `gate.yml`.
"""

from __future__ import annotations

import os
import typing as t

from ansible.errors import AnsibleError

from ..._base.options import typed_variables
from ..._base.release_files import mode_of, rendered
from ..._base.render import files_of
from ..._base.values import plain
from ..._catalog.sources import COLLECTION, ROLES, role_variables
from ..model import Values
from ..steps.calls import Call, Unresolved


class Role:
    """``variables`` are a host's, as templates. Those in ``overriding`` come before the role's own, as `-e` does."""

    def __init__(self, name: str, loader: t.Any, templar: t.Any, variables: Values, overriding: Values) -> None:
        self.path, self.loader, self.templar = os.path.realpath(os.path.join(ROLES, name)), loader, templar
        defaults, own = role_variables(loader, self.path), role_variables(loader, self.path, "vars")
        places = {"role_path": self.path, "ansible_search_path": [self.path]}
        self.variables = {**defaults, **variables, **own, **overriding, **places, "tier": name}

    def resolved(self, template: t.Any, more: Values) -> t.Any:
        templar = self.templar.copy_with_new_env(available_variables={**self.variables, **more})
        try:
            return plain(templar.template(template))
        except AnsibleError as error:
            raise Unresolved(str(error)) from None

    def value(self, name: str) -> t.Any:
        return self.resolved(self.variables[name], {})

    def tasks(self, file: str) -> list[Values]:
        """Those of a task file, with the tasks in its blocks."""
        path, found = os.path.join(self.path, "tasks", f"{file}.yml"), []
        for task in self.loader.load_from_file(path, cache="all", unsafe=True, trusted_as_template=True):
            found += task.get("block", [task])
        return found

    def has_task(self, file: str, module: str) -> bool:
        return any(f"{COLLECTION}.{module}" in task for task in self.tasks(file))

    def options(self, file: str, module: str, more: Values) -> dict[str, t.Any]:
        key = f"{COLLECTION}.{module}"
        task = next(task for task in self.tasks(file) if key in task)
        return dict(self.resolved(task[key], {**task.get("vars", {}), **more}))

    def checks(self) -> list[Call]:
        """The collection's modules that `main` runs on a staged release."""
        named = [key for task in self.tasks("main") for key in task if key.startswith(f"{COLLECTION}.")]
        modules = [key.removeprefix(f"{COLLECTION}.") for key in named]
        return [Call(module, self.options("main", module, {})) for module in modules if module != "release"]

    def staging(self, more: Values) -> Call:
        """Renders the release, as the action release does in the role's own task."""
        file = "main" if self.has_task("main", "release") else "stage"
        arguments = self.options(file, "release", more)
        roles = [os.path.realpath(os.path.join(ROLES, "platform")), self.path]
        variables = typed_variables({**self.variables, **more}, roles, self.templar)
        named = arguments.pop("files_from", "")
        files = files_of(self.resolved(self.variables[named], more), mode_of) if named else []
        try:
            return Call("release", {**arguments, **rendered(self.loader, self.templar, self.path, variables, files)})
        except AnsibleError as error:
            raise Unresolved(str(error)) from None
