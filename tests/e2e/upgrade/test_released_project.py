# SPDX-License-Identifier: GPL-3.0-or-later
"""A project that a release's `init` wrote and deployed works with this checkout, and none of its files is edited."""

import pytest
import released
import user_project

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def test_a_project_of_4380a3c6_works_unchanged():
    with user_project.project("upgrade-project", 1) as project:
        machine, (address,) = project.machine, project.addresses
        current, machine.collections = machine.collections, released.check_out("4380a3c6") / ".ansible/collections"
        project.init([address], "go-httpbin:2.17.1", services=["redis"])
        project.play()
        machine.collections = current
        print(project.play().text)
        assert project.ask(address, "/get")[0] == 200
        assert project.ask(address, "/get?q=%3Cscript%3Ealert(1)%3C/script%3E")[0] == 403
        assert project.play().changed() == {}
        project.play("playbooks/status.yml")
