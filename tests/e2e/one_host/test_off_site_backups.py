# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/off-site-backups.md as it is written, with SeaweedFS as the provider."""

import json

import pytest
import yaml
from authority import Authority
from s3_server import ACCESS_KEY, SECRET_KEY

from harness import lab_hosts, one_host, outside_servers, pages

pytestmark = pytest.mark.long

PAGE = "docs/guides/off-site-backups.md"
KEYS = {"backup_s3_access_key": ACCESS_KEY, "backup_s3_secret_key": SECRET_KEY}
STORES = {"postgresql", "redis", "volumes"}


@pytest.fixture(scope="module")
def provider(notes, tmp_path_factory):
    """Its host and port. The host trusts its authority, as it would a public one."""
    authority = Authority(tmp_path_factory.mktemp("provider"))
    lab_hosts.docker("cp", str(authority.file), f"{one_host.CONTAINER}:/usr/local/share/ca-certificates/provider.crt")
    notes.site.on_host("update-ca-certificates")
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
