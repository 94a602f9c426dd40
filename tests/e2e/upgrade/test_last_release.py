# SPDX-License-Identifier: GPL-3.0-or-later
"""A project that the last release has written and deployed works with this checkout, with the printed edit."""

import json
import re

import pytest

from harness import notes_site, released, user_project

pytestmark = pytest.mark.long

VERSION, HOSTS = "0.6.0", {"released2": 76}
DATABASES = "docker ps -qf label=novacorrente.tier=postgresql; docker ps -qf label=novacorrente.tier=redis"
OF_TIER = "docker ps -qf label=novacorrente.tier="
RECORD = "cat /srv/platform/journal/desired.json"
SNAPSHOTS = "find /srv/platform/backup/repositories -path '*/snapshots/*' -type f -printf '%f\\n'"


def test_its_containers_timers_backups_and_recovery_points_are_kept(monkeypatch):
    with user_project.project("last-release", 1, "", HOSTS) as project:
        monkeypatch.setenv("E2E_COMMIT", released.LAST)
        notes = notes_site.Notes(project, HOSTS)
        assert f"version {VERSION}" in notes.said("--version")
        notes.init()
        notes.site.write(quick={"platform_canary_seconds": 1, "rollout_gate_healthy_time": 1, "platform_canary_requests": 0})
        notes.corrente("deploy")
        with notes.unnoticed("before the upgrade"):
            pass
        first_version, first_notes = notes.version(), set(notes.acknowledged)
        notes.commit()
        point = re.search(r"recovery point (\S+) of", notes.said("deploy"))[1]
        assert notes.write(0)[0] == 200
        notes.corrente("backups", "--now")
        moment, backed_up, databases = notes.moment(), set(notes.acknowledged), notes.site.on_host(DATABASES)
        notes.corrente("backups", "postgresql", "--now")
        old_snapshots = {name[:8] for name in notes.site.on_host(SNAPSHOTS).split()}

        monkeypatch.delenv("E2E_COMMIT")
        project.machine.install_command("wheel")
        assert f"version {VERSION}" not in notes.said("--version")
        containers = notes.containers()
        assert "is 'none'" in notes.refused("rollback", "web", "--to", "none")
        assert len(json.loads(notes.site.on_host(RECORD))["apps"]["web"]["sets"]) == 2
        assert json.loads(notes.site.on_host("cat /srv/platform/journal/format.json")) == {"format": 7}
        notes.state_channels()
        assert notes.containers() == containers

        notes.reads = notes.writes = 1
        routed = {each for app in ("web", "other") for each in notes.site.on_host(f"{OF_TIER}{app}").split()}
        with notes.visited() as (reads, writes):
            shown = notes.said("deploy")
        # The upgrade notes announce a release of the applications with routes, and of nothing else here.
        assert containers - notes.containers() <= routed, shown
        assert len(notes.containers()) == len(containers)
        reads.assert_none_failed("the upgrade, reads")
        writes.assert_none_failed("the upgrade, writes")
        notes.assert_none_lost("the upgrade")
        assert notes.site.on_host(DATABASES) == databases
        assert "Nothing to change" in notes.said("plan")

        services = notes.site.on_host("systemctl show --value --property=Unit 'platform-*.timer'").split()
        assert {"platform-certificates.service", "platform-backup@postgresql.service"} <= set(services)
        for service in sorted(services, key=lambda name: "drill" in name):
            notes.site.on_host(f"systemctl restart {service} || ! journalctl --lines=20 --unit={service}")
        assert notes.site.on_host("systemctl list-units --no-legend --state=failed,auto-restart 'platform-*'") == ""

        shown = notes.said("restore", "postgresql", "redis", "volumes", "--to", moment, "--yes")
        used = set(re.findall(r"from snapshot ([0-9a-f]{8})", shown))
        assert len(used) == 3 and used <= old_snapshots, shown
        assert [set(names) for names in notes.stored().values()] == [backed_up] * 3

        notes.corrente("rollback", "web", "--with-data", "--yes", "--point", point)
        assert notes.version() == first_version
        assert [set(names) for names in notes.stored().values()] == [first_notes] * 3
        notes.corrente("status")
