# SPDX-License-Identifier: GPL-3.0-or-later
"""The metric by which the alert BackupLate follows a rare schedule."""

import re

import pytest
from backup_program import NOW, settings_in
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._host import backup_health, units
from ansible_collections.novacorrente.platform.programs.backup import jobs


@pytest.mark.parametrize(("period", "deadlines"), [(900, []), (86400, [NOW + 86400 + backup_health.LATE + 60])])
def test_only_a_rare_schedule_has_a_deadline(tmp_path, monkeypatch, period, deadlines):
    settings = settings_in(tmp_path, tiers={"redis": {}})
    state = {"recovery_point": NOW, "seconds": 60}
    write_files(tmp_path, {"sets/redis.json": state, "redis.conf": f"[Timer]\nOnCalendar={period}\n"})
    monkeypatch.setattr(backup_health, "SCHEDULE", f"{tmp_path}/{{}}.conf")
    monkeypatch.setattr(units, "next_elapse", lambda schedule, _after: NOW + int(schedule))
    jobs.tell(settings)
    metrics = (settings.metrics / "backup.prom").read_text()
    found = re.findall(r'backup_deadline_timestamp_seconds{tier="redis"} (.+)', metrics)
    assert list(map(float, found)) == deadlines
