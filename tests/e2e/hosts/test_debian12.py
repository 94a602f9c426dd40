# SPDX-License-Identifier: GPL-3.0-or-later
"""The journey's project on a Debian 12 host without Docker. Each test goes on from the one before."""

import json
import shlex

import pytest

from harness import journey_site, observed, support, user_project

pytestmark = pytest.mark.long

HOSTS = {"debian12": 240}


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


@pytest.fixture(scope="module")
def journey():
    with user_project.project("debian12", 1, names=HOSTS, resumable=True, system="debian12") as project:
        made = journey_site.Journey(project, HOSTS)
        if not project.inventory().exists():
            made.init()
            made.site.write(alerts={"prometheus_channels": [{"name": "team", "webhook": "http://127.0.0.1:9199/team"}]})
        made.commit()
        made.corrente("deploy")
        yield made


def test_only_the_named_packages_come_from_debian_13(journey):
    foreign = journey.site.on_host("apt-mark showinstall '?installed ?not(?narrow(?installed, ?codename(bookworm)))'")
    engine = {"docker.io", "docker-buildx", "docker-cli", "docker-compose"}
    clients = {"python3-bson", "python3-pymongo", "python3-redis"}
    assert set(foreign.split()) == {*engine, *clients, "restic", "restic-rest-server"}
    assert "Debian:13" not in journey.site.on_host("apt-get --simulate dist-upgrade")


def test_a_release(journey):
    version = journey.commit()
    with journey.unnoticed("a release"):
        journey.corrente("deploy")
    assert journey.version() == version


def test_an_alert_reaches_the_channel(journey):
    journey.site.on_host(f": >/run/e2e-pages; systemd-run python3 -c {shlex.quote(observed.RECEIVER)}")
    journey.project.play("novacorrente.platform.alert_test")

    def received():
        pages = map(json.loads, journey.site.on_host("cat /run/e2e-pages").splitlines())
        return {page["groupLabels"]["alertname"] for page in pages}

    support.wait_for("the alert", lambda: "TestAlert" in received(), 120, 2)


def test_a_backup_brings_back_every_write_that_was_deleted(journey):
    journey.delete_and_restore()


def test_no_service_has_failed_and_a_second_run_changes_nothing(journey):
    assert journey.site.on_host("systemctl --failed --no-legend") == ""
    assert journey.project.play("site.yml").changed() == {}
