# SPDX-License-Identifier: GPL-3.0-or-later
"""A project that a release's `init` wrote and deployed works with this checkout, with no edit but a printed line."""

import sys

import pytest

from harness import released, support, user_project, visitors
from harness.app_site import Site

pytestmark = pytest.mark.long

HOSTS = {"released1": 75}
RATE, RESTART_SECONDS = 3, 30
MIRROR = {"image": "{{ platform_images.mirror }}", "hosts": "app", "uses": ["redis"], "env": {"REDIS_URL": "${redis.url}"}, "memory_mib": 128}
# Its image also declares a volume, which that release did not keep.
APPS = {"shop": {**MIRROR, "port": 8000, "routes": ["/shop"], "volumes": {"themes": "/app/themes"}, "user": "root"}, "tasks": MIRROR}
# docs/guides/upgrade.md says that these may be deleted.
OLD_PROGRAMS = "/usr/local/lib/platform/platform_* /usr/local/lib/platform-certificates"
REDIS = "import os, redis; keys = redis.Redis.from_url(os.environ['REDIS_URL']); "


def test_a_project_of_4380a3c6_keeps_its_data_with_the_printed_line():
    with user_project.project("upgrade-project", 1, names=HOSTS) as project:
        machine, (address,) = project.machine, project.addresses
        current, machine.collections = machine.collections, released.check_out("4380a3c6") / ".ansible/collections"
        project.init([address], "go-httpbin:2.17.1", services=["redis"])
        site = Site(project, HOSTS, address)
        site.use_images(mirror="mirror:1")
        project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"].update(APPS))
        project.play()
        site.python("shop", REDIS + "keys.set('job', 'one')")
        assert site.run_in("shop", "sh", "-c", "echo two > /app/themes/own; echo three > /var/lib/shop/own")[0] == 0

        machine.collections = current
        deployment = "ansible-playbook", "site.yml", "-i", "inventories/prod"
        code, shown = machine.run(*deployment, timeout=user_project.SECONDS)
        assert code != 0 and "set uses.redis.database to shared" in shown, shown
        said = {name: {**entry, "uses": {"redis": {"database": "shared"}}} for name, entry in APPS.items()}
        project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"].update(said))
        project.play()
        assert [site.python(name, REDIS + "print(keys.get('job').decode())") for name in APPS] == ["one", "one"]
        assert site.run_in("shop", "sh", "-c", "cat /app/themes/* /var/lib/shop/*") == (0, "two\nthree")
        assert project.ask(address, "/get")[0] == 200
        assert project.ask(address, "/get?q=%3Cscript%3Ealert(1)%3C/script%3E")[0] == 403
        assert project.play().changed() == {}
        project.play("playbooks/status.yml")


def test_a_project_of_eeddf71b_keeps_its_databases_timers_and_backups_and_can_return_to_its_release():
    """Redis is left out: it restarts once, as docs/guides/upgrade.md says."""
    with user_project.project("upgrade-project", 1, "", HOSTS) as project:
        machine, (address,) = project.machine, project.addresses
        current, machine.collections = machine.collections, released.check_out("eeddf71b") / ".ansible/collections"
        project.init([address], "go-httpbin:2.18.3", port=8080, app="web", services=["postgresql", "mongodb"])
        site = Site(project, HOSTS, address)
        project.play()

        def started():
            listed = "; ".join(f"docker ps -q -f label=novacorrente.tier={tier}" for tier in ("postgresql", "mongodb"))
            return site.on_host(f"({listed}) | xargs docker inspect -f '{{{{.Name}}}} {{{{.State.StartedAt}}}}' | sort")

        def release():
            return site.on_host("readlink /srv/platform/web/current")

        def post(_number):
            return site.visit("/post", method="POST")

        def corrente(*words, status=0):
            code, shown = machine.run(support.REPO / "tools/corrente", *words, timeout=user_project.SECONDS)
            assert code == status, shown
            return shown

        def sql(statement):
            words = ["db", "shell", "web", "postgresql", "--", "-Atqc", statement]
            command = [sys.executable, "-P", "-m", "corrente", *words]
            return machine.succeed(*command, PYTHONPATH=str(machine.collections.parents[1] / "cli")).strip()

        sql("CREATE TABLE notes AS SELECT 'old' AS word")
        site.on_host("platform-backup ledger && platform-backup run && sleep 2")
        moment = site.on_host("date -u +%FT%TZ").strip()
        site.on_host("sleep 2 && platform-backup ledger && platform-backup run")

        databases, old, machine.collections = started(), release(), current
        with visitors.traffic(post, RATE) as traffic:
            shown = corrente("deploy")
        assert "Running Ansible" in shown and release() != old
        # docs/guides/upgrade.md announces the restart of the one edge host.
        assert "edge: out of service during each restart" in shown, shown
        traffic.assert_one_outage("an upgrade", RATE, RESTART_SECONDS)
        with visitors.traffic(post, RATE) as traffic:
            # The inventory cannot describe the files that the older version has rendered.
            assert "the old release is live" in corrente("rollback", "web") and release() == old
            assert "the new release is live" in corrente("deploy")
        traffic.assert_none_failed("a rollback to the old release, and a deployment")
        assert started() == databases and "mongodb" in databases and "postgresql" in databases

        site.on_host(f"rm -r {OLD_PROGRAMS}")
        services = site.on_host("systemctl show --value --property=Unit 'platform-*.timer'").split()
        assert {"platform-certificates.service", "platform-backup@mongodb.service"} <= set(services)
        for service in sorted(services, key=lambda name: "drill" in name):
            site.on_host(f"systemctl restart {service} || ! journalctl --lines=20 --unit={service}")
        site.on_host("systemctl restart 'platform-watch-*.service' && sleep 5")
        assert site.on_host("systemctl list-units --no-legend --state=failed,auto-restart 'platform-*'") == ""

        sql("UPDATE notes SET word = 'new'")
        assert "any second from" in corrente("backups")
        corrente("restore", "postgresql", "--to", moment, "--yes")
        assert sql("SELECT word FROM notes") == "old"
        site.on_host(f"platform-backup beside mongodb --to {moment} && platform-backup end")
