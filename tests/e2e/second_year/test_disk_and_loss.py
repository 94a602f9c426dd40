# SPDX-License-Identifier: GPL-3.0-or-later
"""Thirty releases, a full disk, and then the loss of the server and of the laptop."""

import json
import os
import subprocess

import pytest
import yaml
from authority import Authority
from plays import write_files
from s3_server import ACCESS_KEY, SECRET_KEY

from ansible_collections.novacorrente.platform.plugins.module_utils._base.web import basic
from harness import app_images, lab_hosts, noting_site, outside_servers, support, user_project

pytestmark = pytest.mark.long
HOSTS, BUCKET = {"disk1": 216, "disk2": 217}, 218
FIRST, SECOND = HOSTS
LAYER, KEPT = 50_000_000, 5
# One file system for all that grows, as on a rented server. It is in memory, since the lab has no loop devices.
ONE_DISK = """set -e
systemctl stop docker.socket docker.service || true
mkdir /disk; mount -t tmpfs -o size=12g disk /disk
for path in /srv/platform /var/lib/docker /var/lib/docker-registry /var/lib/prometheus; do
  mkdir -p $path /disk$path; cp -a $path/. /disk$path; mount --bind /disk$path $path
done
"""
SHRINK = "mount -o remount,size=$(($(df --output=used /disk | tail -1) + 50000))k /disk"
FILL = "cat /dev/zero >>/disk/filler; true"
ASK = """import http.client, json, ssl, sys
trust = ssl.create_default_context(cafile="/srv/platform/edge/live/tls/ca.crt")
server = http.client.HTTPSConnection(sys.argv[1], 9093, context=trust)
server.request("GET", "/api/v2/alerts", headers=json.load(sys.stdin))
print(server.getresponse().read().decode())
"""
RENTED = "install -D -m 0600 ~operator/.ssh/authorized_keys /root/.ssh/authorized_keys; userdel --remove operator"


def set_up(notes, bucket):
    if not notes.project.inventory().exists():
        notes.site.on_host(ONE_DISK)
        notes.init(init_backup_url=bucket, init_backup_access_key=ACCESS_KEY, init_backup_secret_key=SECRET_KEY)
        notes.commit()
    notes.corrente("deploy")
    with notes.unnoticed("before the releases"):
        pass
    points = json.loads(notes.corrente("backups", "--now", "--json").stdout).values()
    return {"time": max(each["points"][0]["to"] for each in points), "notes": sorted(notes.acknowledged)}


@pytest.fixture(scope="module")
def notes():
    with user_project.project("disk", 2, "", HOSTS, resumable=True) as project:
        folder, address = project.machine.home / "provider", f"{project.addresses[0].rpartition('.')[0]}.{BUCKET}"
        folder.mkdir(exist_ok=True)
        provider, made, first = Authority(folder), noting_site.Notes(project, [FIRST]), folder / "first-backup.json"
        for host in (f"{support.LAB}-{name}" for name in HOSTS):
            # As if it were a public authority.
            lab_hosts.docker("cp", str(provider.file), f"{host}:/usr/local/share/ca-certificates/provider.crt")
            lab_hosts.docker("exec", host, "update-ca-certificates")
        with outside_servers.s3(address, provider):
            if not first.exists():
                first.write_text(json.dumps(set_up(made, f"https://{address}:8333/copies")))
            made.first_backup = json.loads(first.read_text())
            made.acknowledged.update(made.first_backup["notes"])
            yield made


def used(notes):
    return int(notes.site.on_host("df --block-size=1 --output=used /disk").split()[1])


def version_of(notes):
    return json.loads(notes.site.visit("/bin/env")[1])["env"]["HTTPBIN_ENV_VERSION"]


def test_the_disk_stays_level_and_each_kept_release_can_be_rolled_back_to(notes):
    base, folder = app_images.build("go-httpbin:2.18.3"), notes.directory / "bin"
    write_files(folder, {"Dockerfile": f"FROM {base}\n", ".gitignore": "layer\n"})
    entry = {"build": "bin", "hosts": "app", "port": 8080, "routes": [{"path": "/bin/", "strip": True}]}
    notes.edit(lambda apps: apps.update(bin=entry))
    notes.site.write(quick={"platform_canary_seconds": 1, "rollout_gate_healthy_time": 1})
    notes.corrente("deploy")
    assert version_of(notes) == "2.18.3"
    before = used(notes)
    for number in range(1, 31):
        (folder / "Dockerfile").write_text(f"FROM {base}\nCOPY Dockerfile layer* /\nENV HTTPBIN_ENV_VERSION={number}\n")
        (folder / "layer").write_bytes(os.urandom(LAYER))
        notes.corrente("deploy", "bin")
    kept = [row["release"] for row in notes.releases("bin") if row["state"]]
    # The registry has each layer, and so has the engine.
    grown, needed = used(notes) - before, KEPT * 2 * LAYER
    print(f"The disk has grown by {grown / 1e6:.0f} MB. The kept releases need {needed / 1e6:.0f} MB.")
    assert len(kept) == KEPT and grown <= needed * 1.2
    assert len(list(notes.project.inventory().glob(".platform/images/app-bin-*"))) <= KEPT

    assert kept[-1] in notes.refused("rollback", "bin", "--to", "none")
    for release, version in ((kept[-1], "26"), (kept[1][-4:], "29")):
        notes.corrente("rollback", "bin", "--to", release)
        assert version_of(notes) == version
    notes.corrente("deploy", "bin")
    assert version_of(notes) == "29"


def critical_alerts(notes):
    """Those that have reached Alertmanager."""
    vault = notes.machine.succeed("ansible-vault", "view", "inventories/prod/group_vars/all/vault.yml")
    login = basic("platform", yaml.safe_load(vault)["prometheus_password"])
    words = ["docker", "exec", "--interactive", f"{support.LAB}-{FIRST}", "python3", "-c", ASK, notes.site.address]
    alerts = json.loads(subprocess.check_output(words, input=json.dumps(login).encode(), timeout=60))
    return {each["labels"]["alertname"] for each in alerts if each["labels"].get("severity") == "critical"}


def test_a_full_disk_is_reported_and_blocks_neither_a_rollback_nor_the_cleaning(notes):
    notes.site.on_host(f"{SHRINK} && {FILL}")
    try:
        assert "is full: 0 MiB" in notes.refused("status")
        support.wait_for("the alert", lambda: {"DiskExhausted", "MetricsNotStored"} & critical_alerts(notes), 180, 5)
        notes.site.on_host(FILL)
        notes.corrente("rollback", "bin")
        assert version_of(notes) == "26"
        assert b"Images removed from" in notes.corrente("playbook", "clean").stdout
    finally:
        notes.site.on_host("rm /disk/filler; mount -o remount,size=12g /disk")
    support.wait_for("writes work again", lambda: notes.write(0)[0] == 200, 300, 2)
    notes.assert_none_lost("a full disk")


def test_a_clone_the_password_and_the_bucket_recover_the_site(notes):
    with notes.unnoticed("before the loss"):
        notes.machine.commit(notes.directory)
    notes.corrente("backups", "--now")
    heir, new = notes.clone("Bea"), notes.project.addresses[1]
    heir.site.hosts, heir.site.address = [SECOND], new
    heir.site.on_host(RENTED)
    assert "answers and has a platform" in heir.refused("recover", f"root@{new}", "--yes")
    lab_hosts.docker("kill", f"{support.LAB}-{FIRST}")
    heir.corrente("recover", f"root@{new}", "--yes")
    with heir.unnoticed("after the recovery"):
        heir.corrente("backups", "--now")
    heir.corrente("status")
    assert heir.machine.run("git", "grep", "--fixed-strings", notes.site.address) == (1, "")

    # The backup from before the thirty releases.
    heir.corrente("restore", "postgresql", "redis", "volumes", "--to", notes.first_backup["time"], "--yes")
    assert {name for _store, name in heir.lost()} == heir.acknowledged - {*notes.first_backup["notes"]}
