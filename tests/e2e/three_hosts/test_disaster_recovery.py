# SPDX-License-Identifier: GPL-3.0-or-later
"""All three hosts are lost, and the platform comes back from a saved repository, as lost-hosts.md says."""

import subprocess
import time

import pytest

from harness import demo, lab_hosts, load, stores, support

pytestmark = [pytest.mark.long, pytest.mark.rare]


def test_what_was_backed_up_is_there_on_new_hosts(tmp_path):
    saved, ca = tmp_path / "repositories.tar", (support.INVENTORY / "pki/ca.crt").read_text()
    with load.Load(load.token(), pause=0.5) as clients:
        pass
    stores.back_up()
    with saved.open("wb") as stream:
        command = support.ssh_command(stores.keeper(), "tar c -C /srv/platform/backup repositories")
        subprocess.run(command, cwd=support.REPO, stdout=stream, check=True, timeout=600)
    lab_hosts.remove(demo.DEMO.hosts)
    lost = time.monotonic()

    lab_hosts.add(demo.DEMO.hosts, demo.DEMO.access_folder)
    with saved.open("rb") as stream:
        command = support.ssh_command(stores.keeper(), "mkdir -p /srv/platform/backup && tar x -C /srv/platform/backup")
        subprocess.run(command, cwd=support.REPO, stdin=stream, check=True, timeout=600)
    demo.typed(f"corrente playbook disaster_recovery -e restore_confirm={stores.platform_name()}")
    print(f"The platform serves again after {time.monotonic() - lost:.0f} s")

    token = load.token()
    assert clients.written and clients.lost() == []
    assert load.ask(token, "GET", f"/api/v1/insights/{clients.name(0)}/neighbours")[1]["links"]
    assert load.ask(token, "GET", "/api/v1/tables/weather?limit=1")[1]["total"] == 1461
    assert (support.INVENTORY / "pki/ca.crt").read_text() == ca
