# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the facts and the registered variables of each host apart. Importing this module changes Ansible.

After a task with run_once, ansible-core 2.21 stores one dictionary for all hosts that had none, and later updates it in
place. Each host then has the facts of the one that answered last (ansible/ansible#87148).
"""

from __future__ import annotations

import functools
import typing as t

from ansible.vars.manager import VariableManager

Setter = t.Callable[[VariableManager, str, t.Any], None]


def with_copy(setter: Setter) -> Setter:
    """Returns a setter that stores a copy of the dictionary that it is given."""

    @functools.wraps(setter)
    def set_copy(manager: VariableManager, host: str, facts: t.Any) -> None:
        setter(manager, host, dict(facts) if isinstance(facts, dict) else facts)

    return set_copy


for name in ("set_host_facts", "set_nonpersistent_facts"):
    setattr(VariableManager, name, with_copy(getattr(VariableManager, name)))
