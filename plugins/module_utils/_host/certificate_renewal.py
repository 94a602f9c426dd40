# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One pass of the renewal on a host. The timer platform-certificates runs it, and so does the module certificate_renewal.

Each pass compares the files with what is due, so one that was interrupted is finished by the next.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import glob
import json
import os
import stat
import typing as t

from .._base import certificate_series, locks
from .._base.certificate_series import Series, series_path, stored_series
from .._base.journal import Journal, lock_path
from .._base.times import day_of
from .._base.tree import Owner, TreeFile, read_file, write_file
from .certificate_users import RenewalError, read_json, users, write_json
from .public_certificates import (
    DAY,
    HOUR,
    PublicCertificates,
    Settings,
    load_order,
    needed,
)

RESERVE_WARNING_DAYS = 90


@dataclasses.dataclass
class Report:
    """``problems`` are failures. ``notes`` are names that wait for their DNS. ``expiring`` has the expiry of each certificate that nothing may replace."""

    time: float
    renewed: list[str] = dataclasses.field(default_factory=list)
    problems: list[str] = dataclasses.field(default_factory=list)
    notes: list[str] = dataclasses.field(default_factory=list)
    expiring: dict[str, float] = dataclasses.field(default_factory=dict)


def state_path(name: str) -> str:
    return os.path.join(certificate_series.STATE, name)


def claim() -> None:
    """One pass at a time, until the process ends."""
    os.makedirs(certificate_series.STATE, 0o755, exist_ok=True)
    for folder in ("series", "public"):
        os.makedirs(state_path(folder), 0o700, exist_ok=True)
    locks.claim(state_path("claim"))


def rollout_is_active(root: str, now: float) -> bool:
    """Marks that a dead run has left count for a limited time, or nothing would be renewed again."""
    limits = {lock_path(root): 300}
    for pattern in ("journal/open/*", "*/switching"):
        limits.update(dict.fromkeys(glob.glob(os.path.join(glob.escape(root), pattern)), HOUR))
    for path, seconds in limits.items():
        try:
            if abs(now - os.stat(path).st_mtime) < seconds:
                return True
        except FileNotFoundError:
            continue
    return False


def save_series(series: Series) -> bool:
    return write_json(series_path(series.identity), dataclasses.asdict(series))


def is_report_old(now: float) -> bool:
    """Tells whether the last pass was more than a day ago."""
    return bool(now - read_json(state_path("report.json")).get("time", now) > DAY)


def recorded_problems(now: float) -> list[str]:
    """For `status`: what the last pass has found, or that there has been none for a day."""
    report = read_json(state_path("report.json"))
    if is_report_old(now):
        return [f"certificates were last checked on {day_of(report['time'])}: see systemctl status platform-certificates.timer"]
    return list(report.get("problems", []))


class Renewal:
    def __init__(self, now: float) -> None:
        settings = read_json(state_path("settings.json"))
        self.root: str = settings["root"]
        self.wanted: list[str] = settings["series"]
        self.public = PublicCertificates(self.root, Settings(**settings["public"])) if settings["public"] else None
        self.now, self.report = now, Report(now)
        self.users = users(self.root)
        # Who has files that it has not read yet.
        self.owed: set[str] = set(read_json(state_path("owed.json")).get("reload", []))

    def run(self, order: bool, asked: bool) -> Report:
        """Orders may take minutes, so rollouts are kept waiting only for what follows them."""
        if self.public and self.public.settings.directory:
            obtained, skipped = self.public.order_due(self.now, asked) if order else ([], {})
            self.report.renewed += obtained
            self.report_public(self.public, skipped)
        Journal(self.root).claim()
        for series in stored_series():
            self.renew(series)
        if self.public:
            edge = f"tier {self.public.settings.tier}"
            self.public.install(lambda: self.owe(edge))
        self.reload()
        self.publish()
        return self.report

    def owe(self, user: str) -> None:
        self.owed.add(user)
        write_json(state_path("owed.json"), {"reload": sorted(self.owed)})

    def renew(self, series: Series) -> None:
        due = series.due(self.now)
        if due != series.current:
            series.current = due
            save_series(series)
            self.report.renewed.append(series.name)
            Journal(self.root).note("renewed", certificate=series.name)
        used = False
        for name, user in self.users.items():
            for path in user.paths():
                content = read_file(path) or b""
                used = used or series.occurs_in(content)
                renewed = series.replace(content, due)
                if renewed != content:
                    self.owe(name)
                    status = os.stat(path)
                    write_file(path, TreeFile(path, renewed, format(stat.S_IMODE(status.st_mode), "04o")), Owner(status.st_uid, status.st_gid))
        if not used and series.identity not in self.wanted:
            os.unlink(series_path(series.identity))
            return
        last = series.leaves[-1].expires
        if last - self.now < RESERVE_WARNING_DAYS * DAY and due == len(series.leaves) - 1:
            self.report.expiring[series.name] = last
            self.report.problems.append(f"the certificate of {series.name} expires on {day_of(last)} and has no successor: run playbooks/certificates.yml")

    def reload(self) -> None:
        for name in sorted(self.owed):
            try:
                if name in self.users:
                    self.users[name].reload()
            except (RenewalError, OSError) as error:
                self.report.problems.append(f"{name} has not loaded its renewed certificate: {error}")
                continue
            self.owed.remove(name)
            write_json(state_path("owed.json"), {"reload": sorted(self.owed)})

    def report_public(self, public: PublicCertificates, skipped: t.Mapping[str, str]) -> None:
        for name in needed(public.settings.names):
            order = load_order(name)
            reason = skipped.get(name) or order.error
            if not reason or not public.is_due(name, order, self.now):
                continue
            if order.pem:
                self.report.expiring[name] = order.expires
                self.report.problems.append(f"the public certificate of {name} expires on {day_of(order.expires)} and was not renewed: {reason}")
            elif name in skipped:
                self.report.notes.append(f"{name} has no public certificate yet: {reason}. The host orders it once that is fixed.")
            else:
                self.report.problems.append(f"{name} has no public certificate: {reason}")

    def publish(self) -> None:
        """The host's exporter reads the metrics."""
        write_json(state_path("report.json"), dataclasses.asdict(self.report))
        lines = [f"platform_certificate_unrenewed_expiry_seconds{{certificate={json.dumps(name)}}} {end:.0f}\n" for name, end in self.report.expiring.items()]
        write_file(state_path("metrics/certificates.prom"), TreeFile("certificates.prom", "".join(lines).encode()), None)
