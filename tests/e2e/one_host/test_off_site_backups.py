# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/off-site-backups.md and docs/runbooks/site-lost.md as written, with SeaweedFS as the provider."""

import json

import pytest
import yaml
from authority import Authority
from s3_server import ACCESS_KEY, SECRET_KEY

from harness import lab_hosts, one_host, outside_servers, pages, support

pytestmark = pytest.mark.long

PAGE = "docs/guides/off-site-backups.md"
KEYS = {"backup_s3_access_key": ACCESS_KEY, "backup_s3_secret_key": SECRET_KEY}
STORES = {"postgresql", "redis", "volumes"}


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("provider"))


def trust(authority, host):
    """As it would a public authority."""
    container = f"{support.LAB}-{host}"
    lab_hosts.docker("cp", str(authority.file), f"{container}:/usr/local/share/ca-certificates/provider.crt")
    lab_hosts.docker("exec", container, "update-ca-certificates")


@pytest.fixture(scope="module")
def provider(notes, authority):
    """Its host and port."""
    trust(authority, one_host.HOST)
    address = f"{notes.site.address.rpartition('.')[0]}.{one_host.PROVIDER}"
    with outside_servers.s3(address, authority):
        yield f"{address}:8333"


def test_a_backup_reaches_the_bucket(notes, provider):
    assert "There is no off-site copy" in notes.type("corrente backups")
    written = yaml.safe_dump(pages.settings(PAGE, "backup_extra_repositories"))
    settings = yaml.safe_load(written.replace("s3.example.org", provider))
    notes.project.edit("group_vars/all/main.yml", lambda variables: variables.update(settings))
    for line in pages.commands(pages.section(PAGE), "corrente "):
        shown = notes.type(line, KEYS.get(line.split()[-1], "").encode())
    (bucket,) = settings["backup_extra_repositories"]
    print(shown[shown.rindex("postgresql (last") :])
    assert shown.count(f"Copy in {bucket}: up to date") == len(STORES), shown
    listed = json.loads(notes.corrente("backups", "--json").stdout)
    assert set(listed) == STORES
    for state in listed.values():
        assert [copy["repository"] for copy in state["copies"] if copy["points"]] == [bucket] and not state["problems"]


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
    trust(authority, second)
    heir = notes.clone("Bea")
    heir.site.hosts, heir.site.address = [second], new
    recover = pages.command("docs/runbooks/site-lost.md", "recover", address=new) + " --yes"
    code, shown = heir.run(recover)
    assert code != 0 and "answers and has a platform" in shown, shown
    lab_hosts.cut_power([one_host.HOST])
    heir.type(recover)
    with heir.unnoticed("after the recovery"):
        heir.corrente("status")
    assert heir.machine.run("git", "grep", "--fixed-strings", notes.site.address) == (1, "")
