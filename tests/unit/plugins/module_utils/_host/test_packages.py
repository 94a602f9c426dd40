# SPDX-License-Identifier: GPL-3.0-or-later
"""The presets and the lock of a background installation. Two scripts stand in for apt and dpkg."""

import os

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host.packages import Installation, missing

# Each package waits for a file of its name in `go`.
APT = """#!/bin/sh
[ "$1" != update ] || exec touch {home}/go/updated
while [ "$1" != -- ]; do shift; done; shift
cat {home}/systemd/system-preset/* >>{home}/presets
for name; do
  timeout 20 sh -c "until [ -e {home}/go/$name ]; do sleep 0.01; done"
  [ "$name" != broken ] || exit 100
  echo "installed $name" >>{home}/status
done
"""


@pytest.fixture
def installation(tmp_path, monkeypatch):
    (tmp_path / "go").mkdir()
    (tmp_path / "status").write_text("installed there\nconfig-files later\n")
    for name, text in {"apt-get": APT, "dpkg-query": "#!/bin/sh\ncat {home}/status\n"}.items():
        (tmp_path / name).write_text(text.format(home=tmp_path))
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return Installation(str(tmp_path))


def test_it_installs_only_what_is_missing_and_keeps_its_units_idle(installation, tmp_path):
    assert installation.wait() == []
    idle = {"later": ["later.service"], "there": ["there.service"]}
    assert installation.begin(["there", "later"], idle) == ["later"]
    assert missing(["there", "later", "there=1.2"]) == ["later", "there=1.2"]
    (tmp_path / "go/later").touch()
    assert installation.wait() == ["later", "there"]
    assert (tmp_path / "presets").read_text() == "disable later.service\n" and not installation.presets.exists()
    assert installation.begin(["later"], idle) == []


def test_what_failed_is_left_to_the_role_and_another_installation_can_follow(installation, tmp_path):
    for name in ("broken", "later"):
        (tmp_path / "go" / name).touch()
    installation.begin(["broken"], {})
    assert installation.begin(["later"], {}) == ["later"]
    assert installation.wait() == ["later"]


@pytest.mark.parametrize("updates", [False, True])
def test_old_package_lists_are_fetched_first(installation, tmp_path, updates):
    (tmp_path / "go/later").touch()
    installation.begin(["later"], {}, updates)
    assert installation.wait() == ["later"] and (tmp_path / "go/updated").exists() == updates
