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

from ...module_utils._base.tree import TreeFile, read_file, write_file
from . import certificates
from .certificates import USAGES, CertificateError, KeyMissing, Wanted, days_left, describe, reason_to_issue

if t.TYPE_CHECKING:
    from cryptography import x509

Values = t.Mapping[str, t.Any]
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


class Leaves:
    """Checks and issues the certificates of one host. ``args`` are valid by ARGUMENTS."""

    def __init__(self, args: Values, host: str, dry: bool = False) -> None:
        self.args, self.common_name, self.dry = args, args["common_name"] or host, dry
        self.now = datetime.datetime.now(datetime.UTC)
        self.warnings: list[str] = []

    def issue_due(self) -> dict[str, t.Any]:
        """Returns a task's result. Raises CertificateError."""
        renew, shortest = self.args["renew_days"], self.args["days"] - self.args["spread_days"]
        if renew >= shortest:
            cause = f"renew_days is {renew:g}, but the shortest certificates live {shortest:g} days"
            raise CertificateError(f"{cause}; it must be less.")
        try:
            return self.issue_by(self.authority())
        except OSError as error:
            raise CertificateError(f"{error.filename or ''}: {error.strerror}.") from error

    def issue_by(self, ca: x509.Certificate | None) -> dict[str, t.Any]:
        rows, key, waiting = self.args["certificates"], None, []
        due = [item for row in rows if (item := self.evaluate(row, ca, self.args["renew_days"]))]
        if due and ca:
            try:
                key = self.key(ca)
            except KeyMissing as error:
                # What only expires can wait for another CA, which could not be rolled out otherwise.
                if any(self.evaluate(row, ca, -math.inf) for row in rows if not row["may_wait"]):
                    raise
                due, waiting = [], [f"{item.path} is not issued, as {error}" for item in due]
                self.warnings.append(" ".join(waiting))
        diff = []
        for item in due:
            before, after = describe(read_file(item.path)), f"(issued again: {item.reason})\n"
            if ca and key and not self.dry:
                after = describe(self.write(item, ca, key))
            diff.append({"before_header": item.path, "after_header": item.path, "before": before, "after": after})
        issued = [{"path": item.path, "reason": item.reason} for item in due]
        return {"changed": bool(due), "issued": issued, "waiting": waiting, "diff": diff}

    def authority(self) -> x509.Certificate | None:
        """Returns the CA's certificate. Only a dry run may lack it."""
        path = self.args["ca_certificate"]
        pem = read_file(path)
        if pem is None:
            if self.dry:
                return None
            raise CertificateError(f"there is no CA certificate {path}.")
        ca = certificates.load_first(pem, path)
        left, day = days_left(ca, self.now), f"{ca.not_valid_after_utc:%Y-%m-%d}"
        if left <= 0:
            raise CertificateError(f"the CA {path} ended on {day}. Replace it: nothing it signed is trusted any more.")
        if left < self.args["ca_warn_days"]:
            self.warnings.append(f"The CA {path} ends on {day}; plan its replacement.")
        return ca

    def key(self, ca: x509.Certificate) -> certificates.CaKey:
        pem = read_file(self.args["ca_key"])
        if pem is None:
            advice = "Where it is lost, playbooks/ca_rotation.yml replaces the CA."
            raise KeyMissing(f"there is no CA key {self.args['ca_key']}. {advice}")
        return certificates.load_ca_key(pem, self.args["passphrase"], ca)

    def evaluate(self, row: Values, ca: x509.Certificate | None, renew: float) -> Due | None:
        args, path, wanted = self.args, row["path"], Wanted.of(row["names"], row["addresses"], row["usages"])
        days = certificates.leaf_days(row, args["days"], args["spread_days"], args["reserve_days"])
        if ca is None:
            return Due(path, wanted, days, "there is no CA yet")
        pem, on_host = read_file(path), certificates.host_renew_days(row, args["renew_days"])
        if row["reserve"] and args["reserve_days"] and reason_to_issue(pem, wanted, ca, on_host, self.now):
            # The host has gone on to a successor, and the file only names the series.
            renew = -math.inf
        # Near the CA's own expiry a new certificate cannot last longer than the present one.
        reason = reason_to_issue(pem, wanted, ca, min(renew, days_left(ca, self.now) - 1), self.now)
        return Due(path, wanted, days, reason) if reason else None

    def write(self, item: Due, ca: x509.Certificate, key: certificates.CaKey) -> bytes:
        os.makedirs(os.path.dirname(item.path), 0o700, exist_ok=True)
        pem = certificates.issue(self.common_name, item.wanted, ca, key, item.days, self.args["passphrase"], self.now)
        write_file(item.path, TreeFile(os.path.basename(item.path), pem, "0600", secret=True), None)
        return pem
