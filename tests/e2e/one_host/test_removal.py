# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente remove`. It leaves no platform, so this file is the last of its part."""

import pytest

from harness import pages

pytestmark = pytest.mark.long

FOREIGN = "somebody-elses"
OURS = """
systemctl list-unit-files --no-legend 'platform-*'; systemctl list-units --all --no-legend 'platform-*'
find /etc/systemd/system -name '*platform*'
nft list tables | grep platform; iptables --list-rules | grep 'br-+'
ip -oneline -4 address | grep -vE ' (lo|docker0|eth0) '
docker network ls --quiet --filter type=custom
true
"""
TIMER = "platform-backup@postgresql.timer"
# A backup is due while the members stop.
OFTEN = f"""
mkdir /run/systemd/system/{TIMER}.d
printf '[Timer]\\nOnCalendar=*:*:0/5\\nRandomizedDelaySec=0\\nAccuracySec=1\\n' > /run/systemd/system/{TIMER}.d/z.conf
systemctl daemon-reload && systemctl restart {TIMER}
"""


def prepare(notes):
    job = {"build": ".", "hosts": "app", "schedule": "0 3 * * *", "command": "true"}
    notes.edit(lambda apps: apps.update(nightly=job))


def assert_only_the_others_are_left(notes):
    on_host = notes.site.on_host
    assert on_host(OURS) == ""
    assert on_host("docker ps --all --format '{{.Names}} {{.State}}'") == f"{FOREIGN} running\n"
    listening = [line.split()[3] for line in on_host("ss --no-header --listening --tcp --numeric").splitlines()]
    assert {each.rpartition(":")[2] for each in listening if not each.startswith("127.")} == {"22"}
    assert len(on_host("ip -oneline -4 address show eth0").splitlines()) == 1


def test_the_platform_is_removed_and_a_deployment_finds_its_data(notes):
    on_host, units = notes.site.on_host, "systemctl list-unit-files --state=enabled --no-legend | cut -d ' ' -f 1"
    image = on_host(f"docker inspect --format '{{{{.Image}}}}' {notes.site.container_of('other')}").strip()
    on_host(f"docker run --detach --name {FOREIGN} --entrypoint sleep {image} infinity")
    assert notes.write(0)[0] == 200 and "platform-job-nightly.timer" in (enabled := on_host(units))
    line = pages.command("docs/guides/operate.md", "corrente remove")
    assert "nothing was changed" in notes.run(line)[1] and notes.write(0)[0] == 200
    notes.corrente("backups", "--now")
    points = on_host("find /srv/platform/backup -path '*/snapshots/*' -type f").split()
    on_host(OFTEN)
    print(notes.type(f"{line} --yes"))
    on_host(f"rm -r /run/systemd/system/{TIMER}.d")
    assert_only_the_others_are_left(notes)
    print(notes.said("deploy"))
    assert notes.write(0)[0] == 200 and on_host(units) == enabled
    notes.assert_none_lost("a removal")
    assert points and on_host(f"ls {' '.join(points)}")
    notes.corrente("status")


def test_the_data_are_deleted_on_request_and_that_can_be_repeated(notes):
    stored = "ls -d /srv/platform /{etc,var/lib,var/log,usr/local/*}/platform* /var/lib/{prometheus,docker-registry}"
    for _ in range(2):
        print(notes.said("remove", "--delete-data", "--yes"))
        assert_only_the_others_are_left(notes)
        assert notes.site.on_host(f"bash -c '{stored}' 2>/dev/null; true") == ""
