# SPDX-License-Identifier: GPL-3.0-or-later
"""When `corrente recover` accepts a server that has a platform."""

import contextlib
import subprocess
from types import SimpleNamespace

import pytest

from corrente.commands import recover
from corrente.errors import Failure


def run(command):
    done = subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False)
    return {"failed": done.returncode != 0, "stdout": done.stdout}


@pytest.mark.parametrize(
    ("record", "same_server", "refusal"),
    [
        (None, True, "restore brings back data"),
        ('{"minio": null}', True, "minio_grow"),
        ('{"minio": null, "postgresql": 5}', True, "restore_tier=minio"),
        ('{"minio": 5, "postgresql": 5}', True, "restore brings back data"),
        ('{"minio": nu', True, "restore brings back data"),
        ('{"minio": null, "postgresql": 5, "whole site": 1}', False, "restore brings back data"),
        ('{"minio": null, "postgresql": 5, "whole site": 1}', True, ""),
        ('{"minio": null, "postgresql": null}', True, ""),
    ],
)
def test_only_its_own_interrupted_run_goes_on(tmp_path, monkeypatch, record, same_server, refusal):
    (tmp_path / "postgresql/current").mkdir(parents=True)
    if record:
        (tmp_path / "recovery.json").write_text(record)
    children = SimpleNamespace(obstacle="", session=lambda _host: SimpleNamespace(command=run))
    monkeypatch.setattr(recover, "Children", lambda _inventory: contextlib.nullcontext(children))
    project = SimpleNamespace(command=lambda words: f"corrente {words}")
    inventory = SimpleNamespace(project=project, groups={"backup": ["a"]}, value=lambda *_name, **_host: str(tmp_path))
    children.inventory = inventory
    file = SimpleNamespace(inventory=inventory, names=["a"], login_of=lambda _name: SimpleNamespace(host="192.0.2.1"))
    said = ""
    try:
        recover.check_lost(file, may_go_on=same_server)
    except Failure as failure:
        said = failure.format_message()
    assert bool(said) == bool(refusal) and refusal in said
