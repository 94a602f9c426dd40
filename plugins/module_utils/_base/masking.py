# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the values of a module's no_log options out of its result.

From version 2.22, ansible-core masks them only in its own output. Results also reach the output of `corrente`,
reports and notifications, and a server's error may quote a password.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible.module_utils.basic import AnsibleModule

from .inert import REMOVED


def masked(value: t.Any, secrets: t.Sequence[str]) -> t.Any:
    """Returns a copy of a result in which each of ``secrets`` is replaced, in their order. Keys stay."""
    if isinstance(value, str):
        for secret in secrets:
            value = value.replace(secret, REMOVED)
    elif isinstance(value, t.Mapping):
        return {key: masked(item, secrets) for key, item in value.items()}
    elif isinstance(value, (list, tuple)):
        return [masked(item, secrets) for item in value]
    return value


class MaskingModule(AnsibleModule):
    """The class for a module that has no_log options."""

    def _masked(self, value: t.Any) -> t.Any:
        # The longest comes first, since one secret may contain another.
        return masked(value, sorted(filter(None, self.no_log_values), key=len, reverse=True))

    def exit_json(self, **result: t.Any) -> t.NoReturn:
        super().exit_json(**self._masked(result))

    def fail_json(self, msg: str, **result: t.Any) -> t.NoReturn:
        super().fail_json(self._masked(str(msg)), **self._masked(result))

    def warn(self, warning: str, **options: t.Any) -> None:
        super().warn(self._masked(warning), **options)
