# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment starts no store empty that has had data. The tests go on from each other."""

import re

import pytest
from authority import Authority

from harness import bucket, lab_hosts, one_host, support

pytestmark = [pytest.mark.long, pytest.mark.rare]
UPLOAD = "/srv/platform/keeper/data/uploads/photo"


def advised(shown, word):
    """The first command in the output that has this word."""
    print(shown[-1500:])
    return next(command for command in re.findall(r"`(corrente [^`]*)`", " ".join(shown.split())) if word in command)


@pytest.fixture(name="authority", scope="module")
def authority_of_the_bucket(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture(name="heir", scope="module")
def fresh_clone_with_an_empty_server(notes, authority):
    with bucket.provider(notes, authority) as place:
        bucket.add(notes, place)
        notes.corrente("deploy")
        with notes.unnoticed("before the loss"):
            notes.machine.commit(notes.directory)
        notes.corrente("backups", "--now")
        assert "postgresql" in (notes.project.inventory() / ".platform/stores-prod.txt").read_text().split()
        ((server, address),) = one_host.add_spare_hosts(notes, 1).items()
        bucket.trust(authority, server)
        lab_hosts.cut_power([one_host.HOST])
        heir = notes.clone("Bea")
        heir.site.hosts, heir.site.address = [server], address
        heir.project.edit("hosts.yml", lambda content: content["all"]["hosts"]["node1"].update(ansible_host=address))
        yield heir


def test_a_fresh_clone_is_refused_and_its_advice_brings_the_data_back(heir):
    shown = heir.refused("deploy")
    assert "postgresql would start empty, but it has backups up to" in " ".join(shown.split()), shown
    assert "deploy` again" not in shown
    assert not heir.site.on_host("ls -d /srv/platform/*/current 2>/dev/null || true").strip()
    heir.type(advised(shown, "recover") + " --yes")
    # That also finds the writes from before the loss.
    with heir.unnoticed("after the recovery"):
        heir.corrente("status")


def test_a_store_that_is_told_to_start_empty_keeps_its_last_backup(heir):
    heir.corrente("backups", "--now")
    containers = "$(docker ps --all --quiet --filter label=novacorrente.tier=redis)"
    heir.site.on_host(f"cd /srv/platform && rm redis/current && docker rm --force {containers} && rm -r redis")
    assert "redis would start empty" in heir.refused("playbook", "rolling_update", "-e", "tier=redis")
    started = heir.type(advised(heir.refused("deploy"), "--leave-data"))
    heir.corrente("backups", "--now")
    assert {store for store, _name in heir.lost()} == {"keys"}
    heir.type(advised(started, "restore redis") + " --yes")
    heir.assert_none_lost("after the restore of the former data")


def test_a_replaced_host_gets_its_volume_back(heir):
    ((server, address),) = one_host.add_spare_hosts(heir, 1, skipped=1).items()

    def add_host(content):
        content["all"]["hosts"]["node2"] = {**content["all"]["hosts"]["node1"], "ansible_host": address}
        content["all"]["children"]["keepers"] = {"hosts": {"node2": None}}

    def on_server(command):
        return lab_hosts.docker("exec", f"{support.LAB}-{server}", "sh", "-c", command)

    heir.project.edit("hosts.yml", add_host)
    entry = {**heir.counter(), "hosts": "keepers", "routes": ["/keeper/"], "volumes": {"uploads": "/uploads"}}
    heir.edit(lambda apps: apps.update(keeper=entry))
    heir.machine.commit(heir.directory)
    heir.corrente("deploy")
    on_server(f"echo kept >{UPLOAD}")
    heir.corrente("backups", "--now")
    lab_hosts.remove([server])
    one_host.add_spare_hosts(heir, 1, skipped=1)
    heir.machine.run("ssh-keygen", "-R", address, "-f", heir.project.inventory() / ".known_hosts")
    with heir.unnoticed("the refusal"):
        shown = heir.refused("deploy")
    assert "keeper/uploads/node2 would start empty" in " ".join(shown.split()), shown
    heir.type(advised(shown, "disaster_recovery"))
    assert on_server(f"cat {UPLOAD}") == "kept\n"
    heir.assert_none_lost("after the recovery of one volume")
    heir.corrente("backups", "--now")
    heir.corrente("status")
