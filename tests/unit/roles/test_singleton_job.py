# SPDX-License-Identifier: GPL-3.0-or-later
"""The timer of a singleton's job starts it only on the active host."""

import types

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import singletons, stored
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import ACTIVE
from ansible_collections.novacorrente.platform.programs.commands import job


@pytest.mark.parametrize(
    ("entry", "is_confirmed", "runs"),
    [
        ({"singleton": True, "active": "node1"}, True, True),
        ({"singleton": True, "active": "node1"}, False, False),
        ({"singleton": True, "active": "node2"}, True, False),
        ({"singleton": True, "active": ""}, True, False),
        ({"singleton": False}, False, True),
    ],
    ids=["active", "not confirmed by the healer", "moved away", "during a move", "no singleton"],
)
def test_where_it_runs(tmp_path, monkeypatch, entry, is_confirmed, runs):
    root, started = str(tmp_path), []
    record = {"generation": 1, "apps": {"report": {"hosts": ["node1", "node2"], **entry}}}
    write_files(tmp_path, {"journal/desired.json": record, "report.json": {"root": root}})
    stored.set_host_name(root, "node1")
    if is_confirmed:
        write_files(tmp_path, {f"report/{singletons.FOLDER}/{ACTIVE}": ""})

    def start(*words):
        started.append(words)
        return types.SimpleNamespace(wait=lambda: 0)

    for name, value in {"SETTINGS": root, "HELD": f"{root}/held", "CONFIRM_SECONDS": 0}.items():
        monkeypatch.setattr(job, name, value)
    monkeypatch.setattr(job, "docker", types.SimpleNamespace(run=lambda *_words: None, start=start))
    monkeypatch.setattr(job.Job, "record_next", lambda *_job, **_values: None)
    assert (job.Job("report").run(), len(started)) == (0, runs)
