# SPDX-License-Identifier: GPL-3.0-or-later
"""The edge of one host from `init` gets a virtual address and a second host, in the manual's order."""

import pytest

from harness import lab_hosts, small_platform, support, user_project, visitors
from harness.app_site import Site

pytestmark = pytest.mark.long

HOSTS = {"second1": 171, "second2": 172}
VIP = small_platform.address(170)


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def test_the_edge_grows_and_then_survives_its_first_host():
    with user_project.project("second-host", 2, names=HOSTS) as project:
        site, deploy = Site(project, HOSTS, VIP), (str(support.REPO / "tools/corrente"), "deploy")
        project.init(project.addresses[:1], "go-httpbin:2.18.3")
        project.run(*deploy)

        project.edit("group_vars/all/main.yml", lambda variables: variables.update(platform_vip=VIP))
        project.run(*deploy)
        # Visitors come to both addresses until the name has moved.
        assert [site.ask("/get", address=address).status for address in (project.addresses[0], VIP)] == [200, 200]

        project.grow("app", "edge")
        with visitors.traffic(lambda _number: site.visit("/get"), rate=2) as traffic:
            project.run(*deploy)
        traffic.assert_none_failed("while the edge grows")

        lab_hosts.remove(["second1"])
        support.wait_for("the second host serves", lambda: site.visit("/get")[0] == 200, 120, 1)
