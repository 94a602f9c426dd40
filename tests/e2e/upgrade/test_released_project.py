# SPDX-License-Identifier: GPL-3.0-or-later
"""A project that a release's `init` wrote and deployed works with this checkout, and none of its files is edited."""

import pytest

from harness import released, user_project
from harness.app_site import Site

pytestmark = pytest.mark.long

HOSTS = {"released1": 75}
MIRROR = {"image": "{{ platform_images.mirror }}", "hosts": "app", "uses": ["redis"], "env": {"REDIS_URL": "${redis.url}"}, "memory_mib": 128}
# Its image also declares a volume, which that release did not keep.
APPS = {"shop": {**MIRROR, "port": 8000, "routes": ["/shop"], "volumes": {"themes": "/app/themes"}, "user": "root"}, "tasks": MIRROR}
REDIS = "import os, redis; keys = redis.Redis.from_url(os.environ['REDIS_URL']); "


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def test_a_project_of_4380a3c6_works_unchanged():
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
        shown = project.play().text
        print(shown)
        assert "WARNING APP_KEYS_SHARED" in shown
        assert [site.python(name, REDIS + "print(keys.get('job').decode())") for name in APPS] == ["one", "one"]
        assert site.run_in("shop", "sh", "-c", "cat /app/themes/* /var/lib/shop/*") == (0, "two\nthree")
        assert project.ask(address, "/get")[0] == 200
        assert project.ask(address, "/get?q=%3Cscript%3Ealert(1)%3C/script%3E")[0] == 403
        assert project.play().changed() == {}
        project.play("playbooks/status.yml")
