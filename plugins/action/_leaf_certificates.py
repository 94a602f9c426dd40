# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Issues those of a host's certificates that are missing, differ, come from another CA or expire soon.

A certificate and its encrypted key share one file, so a killed run leaves the old pair or the new one. Without the CA's
key, a certificate that only expires soon stays, with a warning.
"""

from __future__ import annotations

import datetime
import math
import os
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import (
    USAGES,
    CertificateError,
    KeyMissing,
    Wanted,
    days_left,
    describe,
    host_renew_days,
    issue,
    leaf_days,
    load_ca_key,
    load_first,
    reason_to_issue,
)

if t.TYPE_CHECKING:
    from cryptography import x509

    from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import CaKey

ARGUMENTS = {
    "certificates": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "path": {"type": "path", "required": True},
            "names": {"type": "list", "elements": "str", "required": True},
            "addresses": {"type": "list", "elements": "str", "default": []},
            "usages": {"type": "list", "elements": "str", "choices": sorted(USAGES), "default": ["serverAuth"]},
            "may_wait": {"type": "bool", "default": False},
            "reserve": {"type": "bool", "default": False},
            "restart": {"type": "bool", "default": False},
        },
    },
    "common_name": {"type": "str"},
    "ca_certificate": {"type": "path", "required": True},
    "ca_key": {"type": "path", "required": True},
    "passphrase": {"type": "str", "required": True, "no_log": True},
    "days": {"type": "float", "default": 90},
    "spread_days": {"type": "int", "default": 20},
    "renew_days": {"type": "float", "default": 30},
    "reserve_days": {"type": "float", "default": 0},
    "ca_warn_days": {"type": "int", "default": 365},
}


class Due(t.NamedTuple):
    """A certificate to issue."""

    path: str
    wanted: Wanted
    days: float
    reason: str


class ActionModule(ActionBase):
    """Checks and issues certificates in the process of the controller; no module is executed."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        now = datetime.datetime.now(datetime.UTC)
        common_name = args["common_name"] or (task_vars or {}).get("inventory_hostname") or "localhost"
        shortest = args["days"] - args["spread_days"]
        try:
            if args["renew_days"] >= shortest:
                raise CertificateError(f"renew_days is {args['renew_days']:g}, but the shortest certificates live {shortest:g} days; it must be less.")
            ca = self._ca(args, now)
            due = [item for row in args["certificates"] if (item := self._evaluate(row, args, ca, now, args["renew_days"]))]
            key, waiting = None, []
            if due and ca:
                try:
                    key = self._key(args, ca)
                except KeyMissing as exc:
                    # What merely ends can wait for another CA, which could not be rolled out otherwise.
                    if any(self._evaluate(row, args, ca, now, -math.inf) for row in args["certificates"] if not row["may_wait"]):
                        raise
                    due, waiting = [], [f"{item.path} is not issued, as {exc}" for item in due]
                    Display().warning(" ".join(waiting))
            diff = [{"before_header": item.path, "after_header": item.path, "before": describe(read_file(item.path))} for item in due]
            if ca and key and not self._task.check_mode:
                self._issue(due, ca, key, common_name, args["passphrase"], now)
            for item, entry in zip(due, diff, strict=False):
                written = not self._task.check_mode
                entry["after"] = describe(read_file(item.path)) if written else f"(issued again: {item.reason})\n"
        except CertificateError as exc:
            raise AnsibleActionFail(f"leaf_certificates: {exc}") from exc
        except OSError as exc:
            raise AnsibleActionFail(f"leaf_certificates: {exc.filename or ''}: {exc.strerror}.") from exc
        result.update(changed=bool(due), issued=[{"path": item.path, "reason": item.reason} for item in due], waiting=waiting, diff=diff)
        return result

    def _ca(self, args: dict[str, t.Any], now: datetime.datetime) -> x509.Certificate | None:
        path = args["ca_certificate"]
        pem = read_file(path)
        if pem is None:
            if self._task.check_mode:
                return None
            raise CertificateError(f"there is no CA certificate {path}.")
        ca = load_first(pem, path)
        left = days_left(ca, now)
        if left <= 0:
            raise CertificateError(f"the CA {path} ended on {ca.not_valid_after_utc:%Y-%m-%d}. Replace it: nothing it signed is trusted any more.")
        if left < args["ca_warn_days"]:
            Display().warning(f"The CA {path} ends on {ca.not_valid_after_utc:%Y-%m-%d}; plan its replacement.")
        return ca

    def _key(self, args: dict[str, t.Any], ca: x509.Certificate) -> CaKey:
        pem = read_file(args["ca_key"])
        if pem is None:
            raise KeyMissing(f"there is no CA key {args['ca_key']}. Where it is lost, playbooks/ca_rotation.yml replaces the CA.")
        return load_ca_key(pem, args["passphrase"], ca)

    def _evaluate(self, row: dict[str, t.Any], args: dict[str, t.Any], ca: x509.Certificate | None, now: datetime.datetime, renew: float) -> Due | None:
        wanted = Wanted.of(row["names"], row["addresses"], row["usages"])
        path = row["path"]
        days = leaf_days(row, args["days"], args["spread_days"], args["reserve_days"])
        if ca is None:
            return Due(path, wanted, days, "there is no CA yet")
        if row["reserve"] and args["reserve_days"] and reason_to_issue(read_file(path), wanted, ca, host_renew_days(row, args["renew_days"]), now):
            # The host has gone on to a successor, and the file only names the series.
            renew = -math.inf
        # Near the CA's own end a new certificate cannot last longer than the present one.
        reason = reason_to_issue(read_file(path), wanted, ca, min(renew, days_left(ca, now) - 1), now)
        return Due(path, wanted, days, reason) if reason else None

    def _issue(self, due: list[Due], ca: x509.Certificate, key: CaKey, common_name: str, passphrase: str, now: datetime.datetime) -> None:
        for item in due:
            os.makedirs(os.path.dirname(item.path), 0o700, exist_ok=True)
            content = issue(common_name, item.wanted, ca, key, item.days, passphrase, now)
            write_file(item.path, TreeFile(os.path.basename(item.path), content, "0600", secret=True), None)
