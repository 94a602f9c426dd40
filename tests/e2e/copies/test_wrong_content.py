# SPDX-License-Identifier: GPL-3.0-or-later
"""A release that answers 200 with an error page is rolled back by its probe."""

from __future__ import annotations

import pytest

from harness import user_project

pytestmark = pytest.mark.long


def describe(project, page, **expected):
    keys = {"health": "/health", "files": {"/etc/welcome.html": page}, "probe": [{"path": "/", **expected}]}
    project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"]["web"].update(keys))


def test_an_error_page_with_status_200_is_rolled_back():
    with user_project.project("wrong-content", 1, names={"content1": 163}) as project:
        project.init(project.addresses, "pypiserver:2.3.2", port=8080, app="web")
        describe(project, '{"shop": "open"}\n', contains="open", json="shop")
        project.play("playbooks/images.yml")
        project.play()
        # The old release does not meet the second one either.
        for expected in ({"contains": "open"}, {"json": "orders"}):
            describe(project, "Something went wrong\n", **expected)
            words = ("playbooks/rolling_update.yml", "-i", "inventories/prod", "-e", "tier=web")
            code, shown = project.machine.run("ansible-playbook", *words, timeout=user_project.SECONDS)
            assert code != 0 and "CONTAINER_SMOKE_TEST" in shown and "rolled back" in shown, shown
            status, page = project.ask(project.addresses[0], "/")
            assert status == 200 and "open" in page
