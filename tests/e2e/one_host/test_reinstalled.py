# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment onto an empty server starts no store whose backups are in the bucket."""

import re

import pytest
from authority import Authority

from harness import bucket, lab_hosts, one_host

pytestmark = [pytest.mark.long, pytest.mark.rare]


def test_a_fresh_clone_is_refused_and_its_advice_brings_the_data_back(notes, tmp_path):
    authority = Authority(tmp_path)
    with bucket.provider(notes, authority) as place:
        bucket.add(notes, place)
        notes.corrente("deploy")
        with notes.unnoticed("before the loss"):
            notes.machine.commit(notes.directory)
        notes.corrente("backups", "--now")
        ((server, address),) = one_host.add_spare_hosts(notes, 1).items()
        bucket.trust(authority, server)
        lab_hosts.cut_power([one_host.HOST])
        heir = notes.clone("Bea")
        heir.site.hosts, heir.site.address = [server], address
        heir.project.edit("hosts.yml", lambda content: content["all"]["hosts"]["node1"].update(ansible_host=address))
        shown = heir.refused("deploy")
        print(shown[-1500:])
        assert "postgresql would start empty, but it has backups up to" in " ".join(shown.split()), shown
        assert not heir.site.on_host("ls -d /srv/platform/*/current 2>/dev/null || true").strip()
        heir.type(re.search(r"`(corrente [^`]*recover)`", shown)[1] + " --yes")
        # That also finds the writes from before the loss.
        with heir.unnoticed("after the recovery"):
            heir.corrente("status")
