# SPDX-License-Identifier: GPL-3.0-or-later
"""The order and the locks of a background installation. Two scripts stand in for apt and dpkg."""

import os

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host.packages import Installation
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.packages import batches

# Each package waits for a file of its name in `go`.
APT = """#!/bin/sh
while [ "$1" != -- ]; do shift; done; shift
cat {home}/systemd/system-preset/* >>{home}/presets
for name; do
  timeout 20 sh -c "until [ -e {home}/go/$name ]; do sleep 0.01; done"
  [ "$name" != broken ] || exit 100
  echo "installed $name" >>{home}/status
done
"""
DECLARED = [
    {"names": ["later", "base"], "idle": {"later": ["later.service"]}},
    {"names": ["base", "there"], "idle": {"there": ["there.service"]}, "first": True},
]


@pytest.fixture
def installation(tmp_path, monkeypatch):
    (tmp_path / "go").mkdir()
    (tmp_path / "status").write_text("installed there\nconfig-files later\n")
    for name, text in {"apt-get": APT, "dpkg-query": "#!/bin/sh\ncat {home}/status\n"}.items():
        (tmp_path / name).write_text(text.format(home=tmp_path))
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return Installation(str(tmp_path))


def test_a_role_waits_only_for_its_own_batch(installation, tmp_path):
    assert installation.begin(batches(DECLARED), os.environ) == ["base", "later"]
    (tmp_path / "go/base").touch()
    assert installation.wait_for(["base", "there"]) == []
    assert [batch.is_running() for batch in installation.batches()] == [False, True]
    assert installation.begin(batches(DECLARED), os.environ) == []
    (tmp_path / "go/later").touch()
    assert installation.wait_for(["later"]) == []
    assert set((tmp_path / "presets").read_text().splitlines()) == {"disable later.service"}
    assert list(installation.presets.iterdir()) == []


def test_what_failed_is_left_to_the_role_when_apt_is_free(installation, tmp_path):
    for name in ("broken", "later"):
        (tmp_path / "go" / name).touch()
    installation.begin(batches([{"names": ["broken"], "first": True}, {"names": ["later"]}]), os.environ)
    assert installation.wait_for(["broken", "there=1.2"]) == ["broken", "there=1.2"]
    assert not any(batch.is_running() for batch in installation.batches())
    assert installation.wait_for(["later"]) == []
