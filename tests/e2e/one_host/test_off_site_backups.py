# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/off-site-backups.md and docs/runbooks/lost-hosts.md as written, with SeaweedFS as the provider."""

import json

import pytest
from authority import Authority
from s3_server import ACCESS_KEY, SECRET_KEY

from harness import bucket, lab_hosts, one_host, pages
from harness.bucket import KEYS, PAGE

pytestmark = pytest.mark.long

STORES = {"postgresql", "redis", "volumes"}


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("provider"))


@pytest.fixture(scope="module")
def provider(notes, authority):
    with bucket.provider(notes, authority) as place:
        yield place


def test_a_backup_reaches_the_bucket(notes, provider):
    assert "There is no off-site copy" in notes.type("corrente backups")
    repository = bucket.add(notes, provider)
    notes.type(pages.command(PAGE, "corrente deploy"))
    shown = notes.type(pages.command(PAGE, "corrente backups"))
    print(shown[shown.rindex("postgresql (last") :])
    assert shown.count(f"Copy in {repository}: up to date") == len(STORES), shown
    listed = json.loads(notes.corrente("backups", "--json").stdout)
    assert set(listed) == STORES
    for state in listed.values():
        assert [copy["repository"] for copy in state["copies"] if copy["points"]] == [repository]
        assert not state["problems"]


def test_no_application_has_the_keys(notes, provider):
    files = notes.site.on_host(f"grep -rlF -e '{ACCESS_KEY}' -e '{SECRET_KEY}' /etc /srv/platform || true").split()
    assert files and all(path.startswith(("/etc/platform-backup/", "/srv/platform/backup/")) for path in files), files
    for app in ("web", "worker", "other"):
        variables = notes.said("exec", app, "--", "env")
        assert "DATABASE_URL=" in variables and not any(key in variables for key in KEYS.values())


def test_a_clone_the_password_and_the_bucket_recover_the_site(notes, provider, authority):
    with notes.unnoticed("before the loss"):
        notes.machine.commit(notes.directory)
    notes.corrente("backups", "--now")
    new, second = one_host.rent_server(notes), next(iter(one_host.SPARE_HOSTS))
    bucket.trust(authority, second)
    heir = notes.clone("Bea")
    heir.site.hosts, heir.site.address = [second], new
    recover = pages.command("docs/runbooks/lost-hosts.md", "recover", address=new) + " --yes"
    code, shown = heir.run(recover)
    assert code != 0 and "answers and has a platform" in shown, shown
    lab_hosts.cut_power([one_host.HOST])
    heir.type(recover)
    with heir.unnoticed("after the recovery"):
        heir.corrente("status")
    assert heir.machine.run("git", "grep", "--fixed-strings", notes.site.address) == (1, "")
