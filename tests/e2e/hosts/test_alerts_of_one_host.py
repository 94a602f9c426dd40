# SPDX-License-Identifier: GPL-3.0-or-later
"""The monitoring that `init` gives one host, with real faults and the rules' own waiting time of 15 minutes."""

import json
import shlex

import pytest
from plays import write_files

from harness import observed, support, user_project
from harness.app_site import Site

pytestmark = pytest.mark.long

HOSTS = {"alerts1": 165}
SETTINGS = {
    "prometheus_channels": [{"name": "team", "webhook": "http://127.0.0.1:9199/team"}],
    # The warning begins 21 days before the end.
    "tls_leaf_days": 15,
    "tls_stagger_days": 2,
    "tls_renew_days": 5,
}


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def test_an_expiring_certificate_and_a_failed_backup_reach_the_channel():
    with user_project.project("one-host-alerts", 1, names=HOSTS) as project:
        site = Site(project, HOSTS, project.addresses[0])
        site.init("go-httpbin:2.17.1")
        write_files(project.inventory(), {"group_vars/all/alerts.yml": SETTINGS})
        project.play()
        site.on_host(f"touch /run/e2e-pages; systemd-run python3 -c {shlex.quote(observed.RECEIVER)}")
        site.on_host("systemctl stop platform-volumes.socket && ! platform-backup run volumes")
        project.play("novacorrente.platform.alert_test")

        def received():
            pages = map(json.loads, site.on_host("cat /run/e2e-pages").splitlines())
            return {page["groupLabels"]["alertname"] for page in pages if page["status"] == "firing"}

        support.wait_for("the alerts", lambda: {"TestAlert", "CertificateEnds", "BackupFailing"} <= received(), 1200, 10)
        kib = sum(int(line.split()[1]) for line in site.on_host(observed.MEMORY).splitlines())
        print(f"Received {sorted(received())}. Monitoring takes {kib // 1024} MiB.")
