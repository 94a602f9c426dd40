# SPDX-License-Identifier: GPL-3.0-or-later
"""Two people with a clone each, and a server whose address changes."""

import pytest

from harness import lab_hosts, noting_site, support, user_project

pytestmark = pytest.mark.long
HOSTS, OTHER_ADDRESS = {"team1": 214}, 215


@pytest.fixture(scope="module")
def ana():
    with user_project.project("team", 1, "", HOSTS, resumable=True) as project:
        made = noting_site.Notes(project, HOSTS)
        if not project.inventory().exists():
            made.init()
        made.machine.succeed("git", "config", "user.name", "Ana")
        made.commit()
        made.corrente("deploy")
        yield made


def test_a_stale_clone_downgrades_and_removes_nothing(ana):
    ana.machine.commit(ana.directory)
    bea = ana.clone("Bea")
    bea.corrente("deploy")
    ana.edit(lambda apps: apps.update(other=ana.counter()))
    ana.corrente("deploy")
    assert "Ana deployed uncommitted changes of inventories/prod/group_vars/all/apps.yml at 20" in bea.refused("deploy")

    version = ana.commit()
    ana.corrente("deploy")
    running = ana.containers()
    for words in (["deploy"], ["deploy", "--rebuild"], ["restart", "web"], ["playbook", "site"]):
        assert "Ana deployed the commit" in bea.refused(*words)
    assert (ana.containers(), ana.version(), ana.count(0)[0]) == (running, version, 200)
    assert bea.machine.succeed("git", "status", "--porcelain") == ""


def test_an_older_commit_is_deployed_only_on_request(ana):
    ana.machine.commit(ana.directory)
    bea, older = ana.clone("Bea"), ana.version()
    bea.corrente("deploy")
    ana.commit()
    ana.corrente("deploy", "web")
    shown = bea.refused("deploy")
    assert "--overwrite" in shown and "Running site.yml" not in shown, shown
    bea.corrente("deploy", "--overwrite")
    assert ana.version() == older
    assert [row["person"] for row in ana.releases("web")[:2]] == ["Bea", "Ana"]


def test_an_image_that_was_never_pushed_is_built_and_the_other_person_waits(ana):
    version = ana.commit()
    ana.corrente("playbook", "images")
    ana.machine.commit(ana.directory)
    bea = ana.clone("Bea")
    with bea.started("deploy") as process:
        support.wait_for("the lock", lambda: b"A rollout by Bea" in ana.corrente("status", status=None).stdout, 600)
        assert "Bea on " in ana.refused("rollback", "web")
        assert b"Waiting for the rollout of Bea" in ana.corrente("deploy", "--wait", "--full").stdout
        assert b"Building from this checkout" in process.communicate(timeout=300)[0] and process.returncode == 0
    assert ana.version() == version


def test_status_reports_a_dead_run_and_the_backups(ana):
    ana.commit()
    ana.kill_at("canary", "deploy", "web")
    assert "two releases may run" in ana.refused("status")
    ana.corrente("deploy")
    assert "interrupted" in [row["outcome"] for row in ana.releases("web")]
    units = "restic-rest-server.service platform-backup-prune.timer"
    ana.site.on_host(f"systemctl stop {units}; systemctl start platform-backup@redis.service || true")
    shown = ana.refused("status")
    ana.site.on_host(f"systemctl start {units}")
    assert "The backup of redis fails" in shown and "not pruned" in shown, shown
    ana.corrente("backups", "--now")
    ana.corrente("status")


def test_a_changed_address_needs_one_edit(ana):
    with ana.unnoticed("before the change"):
        ana.machine.commit(ana.directory)
    old, container = ana.site.address, f"{support.LAB}-{ana.site.hosts[0]}"
    new = ana.site.address = f"{old.rpartition('.')[0]}.{OTHER_ADDRESS}"
    lab_hosts.docker("stop", container)
    lab_hosts.docker("network", "disconnect", support.LAB, container)
    lab_hosts.docker("network", "connect", f"--ip={new}", support.LAB, container)
    lab_hosts.docker("start", container)
    booted = "systemctl is-active docker ssh 2>&1 || true"
    support.wait_for("the boot", lambda: ana.site.on_host(booted).split() == ["active"] * 2, 300)
    hosts = ana.project.inventory() / "hosts.yml"
    hosts.write_text(hosts.read_text().replace(old, new))

    # A new clone has no image, and the registry that has them is down.
    bea = ana.clone("Bea")
    (bea.project.inventory() / "hosts.yml").write_text(hosts.read_text())
    assert f"had the address {old}".encode() in bea.corrente("deploy").stdout
    with bea.unnoticed("after the change"):
        bea.corrente("backups", "--now")
    assert bea.machine.run("git", "grep", "--fixed-strings", old) == (1, "")
    bea.corrente("status")
