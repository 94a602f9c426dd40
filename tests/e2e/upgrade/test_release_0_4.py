# SPDX-License-Identifier: GPL-3.0-or-later
"""A project that version 0.4.0 has written and deployed works with this checkout, without an edit."""

import re

import pytest

from harness import notes_site, user_project

pytestmark = pytest.mark.long

RELEASE, VERSION, HOSTS = "c6f5911d", "0.4.0", {"released2": 76}
RESTART_SECONDS, FREE_ADDRESS = 30, 77
DATABASES = "docker ps -qf label=novacorrente.tier=postgresql; docker ps -qf label=novacorrente.tier=redis"
SNAPSHOTS = "find /srv/platform/backup/repositories -path '*/snapshots/*' -type f -printf '%f\\n'"


def deploy_with_another_address(notes):
    """As the release's comment in main.yml says: set a free address, and remove the settings below it."""
    main = notes.project.inventory() / "group_vars/all/main.yml"
    written, address = main.read_text(), f"{notes.site.address.rpartition('.')[0]}.{FREE_ADDRESS}"
    main.write_text(re.sub(r"^platform_vip: .*\n(.+\n)+", f"platform_vip: {address}\n", written, flags=re.MULTILINE))
    try:
        return notes.refused("deploy")
    finally:
        main.write_text(written)


def test_its_databases_timers_and_backups_are_kept_and_only_the_announced_restart_fails_requests(monkeypatch):
    with user_project.project("release-0-4", 1, "", HOSTS) as project:
        monkeypatch.setenv("E2E_COMMIT", RELEASE)
        notes = notes_site.Notes(project, HOSTS)
        assert f"version {VERSION}" in notes.said("--version")
        notes.init()
        notes.site.write(quick={"platform_canary_seconds": 1, "rollout_gate_healthy_time": 1})
        notes.corrente("deploy")
        with notes.unnoticed("before the upgrade"):
            pass
        notes.corrente("backups", "--now")
        moment, backed_up, databases = notes.moment(), set(notes.acknowledged), notes.site.on_host(DATABASES)
        notes.corrente("backups", "postgresql", "--now")
        old_snapshots = {name[:8] for name in notes.site.on_host(SNAPSHOTS).split()}

        monkeypatch.delenv("E2E_COMMIT")
        project.machine.install_command("wheel")
        assert f"version {VERSION}" not in notes.said("--version")
        notes.state_channels()
        notes.reads = notes.writes = 1
        with notes.visited() as (reads, writes):
            shown = notes.said("deploy")
        # The filter of the WAF's log has changed, which only a restart of the one edge host applies.
        assert "edge: out of service during each restart" in shown, shown
        report = notes.directory / re.search(r"Report: (\S+)/report\.html", shown)[1] / "report.md"
        assert "Within its budget" in report.read_text(), shown
        failed = [int(line.split()[2].rstrip(":")) for line in reads.failures + writes.failures]
        print(f"the upgrade: {len(failed)} requests failed, and {len(reads.answers) + len(writes.answers)} did not")
        assert max(failed, default=0) - min(failed, default=0) <= RESTART_SECONDS, reads.failures + writes.failures
        notes.assert_none_lost("the upgrade")
        assert notes.site.on_host(DATABASES) == databases
        assert "Nothing to change" in notes.said("plan")

        with notes.unnoticed("the edits for a second edge host"):
            assert "SITE_ADDRESS_CLOSED" in deploy_with_another_address(notes)

        services = notes.site.on_host("systemctl show --value --property=Unit 'platform-*.timer'").split()
        assert {"platform-certificates.service", "platform-backup@postgresql.service"} <= set(services)
        for service in sorted(services, key=lambda name: "drill" in name):
            notes.site.on_host(f"systemctl restart {service} || ! journalctl --lines=20 --unit={service}")
        assert notes.site.on_host("systemctl list-units --no-legend --state=failed,auto-restart 'platform-*'") == ""

        shown = notes.said("restore", "postgresql", "redis", "volumes", "--to", moment, "--yes")
        used = set(re.findall(r"from snapshot ([0-9a-f]{8})", shown))
        assert len(used) == 3 and used <= old_snapshots, shown
        assert [set(names) for names in notes.stored().values()] == [backed_up] * 3
