# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves the variables of a role for one host."""

from __future__ import annotations

import functools
import os
import typing as t

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..._base import host_files
from ..._base.host_files import Options
from ..._base.options import typed_variables
from ..._base.values import plain
from ..._catalog.sources import ROLES, role_variables
from ..model import Values
from ..steps.context import Unresolved


def validated(spec: Values, given: Values) -> Options:
    """Returns a module's options with their types and defaults. Raises Unresolved."""
    result = ArgumentSpecValidator(spec).validate(dict(given))
    if result.error_messages:
        raise Unresolved(" ".join(result.error_messages))
    return dict(result.validated_parameters)


class Role:
    """``variables`` are a host's, as templates. Those in ``overriding`` come before the role's own, as `-e` does."""

    def __init__(self, name: str, loader: t.Any, templar: t.Any, variables: Values, overriding: Values) -> None:
        self.path, self.loader = os.path.realpath(os.path.join(ROLES, name)), loader
        defaults, own = role_variables(loader, self.path), role_variables(loader, self.path, "vars")
        places = {"role_path": self.path, "ansible_search_path": [self.path]}
        self.variables = {**defaults, **variables, **own, **places, **overriding}
        self.templar = templar.copy_with_new_env(available_variables=self.variables)

    def value(self, name: str) -> t.Any:
        """Returns a variable without templates. Raises Unresolved."""
        return self.resolved(self.variables[name])

    def resolved(self, value: t.Any) -> t.Any:
        try:
            return plain(self.templar.template(value))
        except AnsibleError as error:
            raise Unresolved(str(error)) from None

    def typed(self, **more: t.Any) -> Options:
        """Returns the variables as templates get them, with the options in their types."""
        roles = [os.path.realpath(os.path.join(ROLES, "platform")), self.path]
        return typed_variables({**self.variables, **more}, roles, self.templar)

    def tree(self, given: Options, intact: t.Collection[tuple[str, str]] = ()) -> Options:
        """Returns the options of the module files, or nothing for trees whose names and requests are ``intact``.

        Raises Unresolved.
        """
        typed = functools.cache(self.typed)
        renderer = host_files.Renderer(self.path, self.loader, self.templar, self.variables, typed)
        try:
            return renderer.call(given, validated(host_files.ARGUMENTS, given), lambda *tree: tree in intact)
        except AnsibleError as error:
            raise Unresolved(str(error)) from None
