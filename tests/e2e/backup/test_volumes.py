# SPDX-License-Identifier: GPL-3.0-or-later
"""An application with PostgreSQL, uploads and SQLite files, in a project from `init` with a copy of its backups in S3."""

from __future__ import annotations

import json
import shutil
import subprocess

import pytest

from harness import lab_hosts, support, user_project
from harness.lab_hosts import docker

pytestmark = pytest.mark.long

HOSTS = {"volumes1": 130}
HOST, S3 = f"{support.LAB}-volumes1", f"{support.LAB}-volumes-s3"
S3_KEYS = {"backup_access_key": "outside", "backup_secret_key": "only-for-this-test"}
DATA = "/srv/platform/album/data"
CONFIRMED = ("-e", "restore_confirm=gallery-prod")
LISTING = f"find {DATA}/uploads -printf '%P %U:%G %M %T@ %l\\n' | sort"


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


def on_host(command):
    return docker("exec", HOST, "sh", "-c", command)


def start_s3(address):
    docker("rm", "--force", "--volumes", S3)
    user, password = S3_KEYS.values()
    options = [f"--name={S3}", f"--network={support.LAB}", f"--ip={address}", "--volume=/data", "--entrypoint=sh"]
    options += [f"--env=MINIO_ROOT_USER={user}", f"--env=MINIO_ROOT_PASSWORD={password}", "--env=MINIO_UPDATE=off"]
    docker("run", "--detach", *options, f"{support.LAB}/minio", "-c", "mkdir -p /data/copy && exec minio server /data")


def add_volumes(content):
    album = content["platform_apps"]["album"]
    album["secrets"] = {"WORD": "from a secret"}
    album["volumes"] = {
        "uploads": "/uploads",
        "cache": {"path": "/cache", "backup": False},
        "export": {"path": "/export", "before_backup": ["sh", "-c", 'mkdir -p /export/a; echo "$WORD" > /export/a/dump']},
    }
    content["platform_apps"]["thumbnails"] = {
        **{key: album[key] for key in ("image", "hosts")},
        "entrypoint": ["sleep", "infinity"],
        "memory_mib": 32,
        "writable": ["/var/lib/album"],
        "volumes": {"uploads": {"path": "/shared", "from": "album", "read_only": True}},
    }


@pytest.fixture(scope="module")
def project():
    with user_project.project("volumes", 1, names=HOSTS, resumable=True) as made:
        try:
            if not made.inventory().exists():
                address = f"{made.addresses[0].rpartition('.')[0]}.139"
                start_s3(address)
                answers = {"name": "gallery", "app": "album", "port": 8000, "backup_url": f"http://{address}:9000/copy"}
                made.init(made.addresses, "album:1", services=["postgresql"], **answers, **S3_KEYS)
                made.edit("group_vars/all/apps.yml", add_volumes)
            made.play()
            # The tests decide which backup is the newest.
            on_host("systemctl stop platform-backup@volumes.timer")
            yield made
        finally:
            if not support.KEEP:
                docker("rm", "--force", "--volumes", S3)


def state(project):
    support.wait_for("the application", lambda: project.ask(project.addresses[0], "/state")[0] == 200, 120)
    return json.loads(project.ask(project.addresses[0], "/state")[1])


def upload(project):
    state(project)
    status, body = project.ask(project.addresses[0], "/", "POST")
    assert status == 200, body
    return json.loads(body)


def restore_words(only):
    return ["playbooks/restore.yml", *CONFIRMED, "-e", f"restore_tier=volumes restore_to=newest restore_only={only}"]


def test_the_timers_services_back_up_and_drill_every_kind_of_volume(project):
    name = upload(project)
    on_host("systemctl start platform-backup@volumes.service")
    project.play("playbooks/backup.yml")
    on_host("systemctl start platform-backup-drill.service")
    metrics = on_host("cat /var/lib/platform-backup/metrics/backup.prom").splitlines()
    assert {'backup_repositories{tier="volumes"} 2', 'restore_drill_last_result{tier="volumes"} 1'} <= set(metrics)

    report = project.machine.home / "status.json"
    project.play("playbooks/status.yml", "-e", f"status_file={report}")
    assert {row["tier"] for row in json.loads(report.read_text())["members"] if row["last_backup"]} == {"album", "postgresql"}

    beside = "/srv/platform/backup/restored-beside/volumes"
    assert beside in project.play("playbooks/restore_beside.yml", "-e", "restore_tier=volumes").text
    assert on_host(f"cd {beside} && ls -d */*").split() == ["album/export", "album/image.var-lib-album", "album/uploads"]
    assert on_host(f"cat {beside}/album/export/node1/a/dump") == "from a secret\n"
    on_host(f"cmp '{beside}/album/uploads/node1/{name}' '{DATA}/uploads/{name}' && platform-backup end")


def test_one_shared_volume_is_restored_alone(project):
    first = upload(project)
    on_host("systemctl start platform-backup@volumes.service")
    before, later = on_host(LISTING), upload(project)
    on_host(f"rm '{DATA}/uploads/{first}'")
    project.play(*restore_words("album/uploads"))
    found = state(project)
    assert on_host(LISTING) == before and first in found["files"] and later in found["wal"]
    assert first in on_host("docker exec $(docker ps -qf label=novacorrente.app=thumbnails) ls /shared")
    on_host(f"test -e {DATA}/.backup/uploads/replaced/*/'{later}'")
    on_host(f"systemctl start platform-backup@volumes.service && test ! -e {DATA}/.backup/uploads/replaced")


def test_an_exchange_is_completed_after_a_power_cut(project):
    upload(project)
    on_host("systemctl start platform-backup@volumes.service")
    before = state(project)
    upload(project)
    on_host("systemctl stop platform-watch-healer")
    # A worker that does not react to SIGTERM holds the exchange in its middle.
    on_host("kill -STOP $(docker inspect --format '{{.State.Pid}}' $(docker ps -qf label=novacorrente.app=thumbnails))")
    command = ["ansible-playbook", "-i", "inventories/prod", *restore_words("album"), "-e", "restore_online=true"]
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
    with subprocess.Popen(command, cwd=project.machine.project, env=project.machine.variables(), **streams):
        support.wait_for("the order", lambda: "order.json" in on_host("ls /var/lib/platform-volumes"), 300)
        support.wait_for("the stop", lambda: project.ask(project.addresses[0], "/")[0] != 200, 60)
        docker("restart", "--time=0", HOST)
    found = state(project)
    assert [found[store] for store in ("files", "wal", "delete")] == [before[store] for store in ("files", "wal", "delete")]
    on_host("docker exec $(docker ps -qf label=novacorrente.app=thumbnails) true")
    on_host("platform-backup run volumes && platform-backup drill volumes")


def test_all_hosts_are_lost_and_the_application_comes_back_from_the_copy_outside(project):
    names = {upload(project) for _number in range(20)}
    before, listing = state(project), on_host(LISTING)
    assert all(names <= set(store) for store in before.values())
    project.play("playbooks/backup.yml")

    lab_hosts.remove(HOSTS)
    lab_hosts.add(HOSTS, project.machine.home / "lab")
    shutil.copy(project.machine.home / "lab/.known_hosts", project.inventory() / ".known_hosts")
    on_host("test ! -e /srv/platform")
    project.play("playbooks/disaster_recovery.yml", *CONFIRMED)

    assert state(project) == before and on_host(LISTING) == listing
    upload(project)
    project.play("playbooks/backup.yml")
    project.play("playbooks/restore_drill.yml")
    assert project.play().changed() == {}
