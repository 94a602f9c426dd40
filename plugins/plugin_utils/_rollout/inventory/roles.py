# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves the variables of a role for one host."""

from __future__ import annotations

import os
import typing as t

from ansible.errors import AnsibleError

from ..._base.values import plain
from ..._catalog.sources import ROLES, role_variables
from ..model import Values
from ..steps.context import Unresolved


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
        try:
            return plain(self.templar.template(self.variables[name]))
        except AnsibleError as error:
            raise Unresolved(str(error)) from None
