# SPDX-License-Identifier: GPL-3.0-or-later
"""Work on hosts that no user notices: an upgrade of the engine costs no container its life, a reboot no request."""

from __future__ import annotations

import contextlib
import pathlib
import typing as t

import pytest

from harness import lab_hosts, load, support

pytestmark = pytest.mark.tidy

REPACK = pathlib.Path(__file__).with_name("repack.py").read_text(encoding="utf-8")
OFFER = "/srv/e2e-packages"
SOURCE = "/etc/apt/sources.list.d/e2e.list"


@contextlib.contextmanager
def offered(host: str, package: str) -> t.Iterator[str]:
    """A newer version of a package, there for one host only; what was installed from it stays."""
    version = support.ssh(host, f"python3 - {package} {OFFER} <<'END'\n{REPACK}\nEND", timeout=300).strip()
    # Only this source is read, which leaves the others' lists as they are; the lists' age says that they need not be fetched.
    only = f"-o Dir::Etc::sourcelist={SOURCE} -o Dir::Etc::sourceparts=- -o APT::Get::List-Cleanup=0"
    support.ssh(host, f"echo 'deb [trusted=yes] file:{OFFER} ./' > {SOURCE}; apt-get {only} update; touch /var/lib/apt/lists", timeout=300)
    try:
        yield version
    finally:
        support.ssh(host, f"rm -rf {SOURCE} {OFFER} /var/lib/apt/lists/*e2e-packages*")


def maintain(name: str, host: str, *args: str) -> support.Run:
    run = support.playbook(f"maintenance-{name}", "-e", f"maintenance_hosts={host}", *args, playbook="playbooks/maintenance.yml", timeout=1800)
    assert run.code == 0, run.text[-3000:]
    return run


@pytest.mark.long
def test_a_dry_run_says_what_would_be_done_and_does_nothing():
    host = support.group("mongodb")[1]
    before = support.started_at()
    run = maintain("check", host, "--check", "-e", "maintenance_reboot=true")
    assert f"hosts: {host}" in run.text and "a reboot was asked for" in run.text
    assert support.started_at() == before
    assert "reboot-pending" not in support.ssh(host, "ls /run")


@pytest.mark.long
def test_an_upgrade_of_the_engine_costs_no_container_its_life():
    # The holder of the virtual address restarts its edge when it hands the address over.
    host = next(host for host in support.group("mongodb") if not support.holds_vip(host))
    before = support.started_at()
    with offered(host, "docker.io") as version, load.Load(load.token(), pause=0.3) as traffic:
        maintain("engine", host, "-e", "maintenance_packages=docker")
        again = maintain("engine-again", host, "-e", "maintenance_packages=docker")
    assert traffic.failures == [], traffic.failures[:5]
    assert support.ssh(host, "dpkg-query --show --showformat '${Version}' docker.io") == version
    assert "(deleted)" not in support.ssh(host, "readlink /proc/$(systemctl show --property=MainPID --value docker)/exe")
    assert support.started_at() == before
    assert again.changed() == {}


@pytest.mark.long
def test_a_reboot_of_a_host_with_data_fails_no_request():
    host = support.group("mongodb")[0]
    before = support.started_at()
    with lab_hosts.coming_back(host), load.Load(load.token(), pause=0.3) as traffic:
        maintain("reboot", host, "-e", "maintenance_reboot=true")
    print(f"{traffic.written} insights written, {traffic.reads} reads; the slowest request took {traffic.slowest:.1f} s")
    assert traffic.failures == [], traffic.failures[:5]
    after = support.started_at()
    assert before.keys() == after.keys()
    assert {name.partition("/")[0] for name in before if before[name] != after[name]} == {host}
    assert support.all_healthy(host)
    assert "a reboot was asked for" not in maintain("reboot-again", host).text
