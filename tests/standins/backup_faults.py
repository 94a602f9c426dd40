# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of version 0.5.0, which backup_runner.py puts back into today's backup program."""

import contextlib
import math
import typing as t

from backup_program import part

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso


def the_undo_ends_at_a_whole_second() -> None:
    replacement = part("backup.replacement")
    real = replacement.set_aside

    def set_aside(settings: t.Any, data: t.Any) -> t.Any:
        point = real(settings, data)
        if "mongodb" in data:
            # The second in which the application has written last.
            driver, config = part("mongodb.backup"), settings.tiers["mongodb"]
            with driver.connect(config, settings.ca_file) as server:
                last = server.local["oplog.rs"].find_one({"ns": "shop.items"}, sort=[("$natural", -1)])
            point["moments"]["mongodb"], point["positions"]["mongodb"] = last["ts"].time, []
        return point

    replacement.set_aside = set_aside


def each_store_has_an_undo_of_its_own() -> None:
    def undo(reports: t.Any, _only: str, _command: str) -> str:
        times = {tier: iso(math.ceil(report["undo_to"])) for tier, report in reports.items()}
        return "\n".join(f"To undo it: corrente restore {tier} --to {time}, or" for tier, time in times.items())

    part("backup.outcome").undo = undo


def each_store_has_a_moment_of_its_own() -> None:
    part("backup_base.meeting").Cut.taken = lambda _cut: contextlib.nullcontext()
