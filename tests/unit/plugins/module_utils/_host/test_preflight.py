# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers of /proc and judgements about a host, from recorded texts."""

from __future__ import annotations

import json
import os
import pathlib
import sys
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._host import checks, preflight
from ansible_collections.novacorrente.platform.plugins.module_utils._host import facts as host_facts

DEBIAN = 'PRETTY_NAME="Debian GNU/Linux 13 (trixie)"\nNAME="Debian GNU/Linux"\nVERSION_ID="13"\nID=debian\n# comment\n'
UBUNTU = "ID=ubuntu\nVERSION_ID='24.04'\n"
OUTER = "1" * 64
INNER = "2" * 64
TCP = """  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 00000000:2328 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4711 1 0000000000000000 100 0 0 10 0
   1: 1F00A8C0:0016 0100A8C0:D2A4 01 00000000:00000000 00:00000000 00000000     0        0 4712 1 0000000000000000 20 4 30 10 -1
   2: 0100007F:18EB 00000000:0000 0A 00000000:00000000 00:00000000 00000000   999        0 4713 1 0000000000000000 100 0 0 10 0
"""
TCP6 = """  sl  local_address                         remote_address                        st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 00000000000000000000000000000000:0050 00000000000000000000000000000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4714 1 0 100 0 0 10 0
   1: B80D0120000000000000000001000000:01BB 00000000000000000000000000000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4715 1 0 100 0 0 10 0
"""
FIB_TRIE = """Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /0 universe UNICAST
     +-- 192.0.2.0/24 2 0 2
        |-- 192.0.2.0
           /24 link UNICAST
        |-- 192.0.2.31
           /32 host LOCAL
        |-- 192.0.2.255
           /32 link BROADCAST
Local:
     +-- 127.0.0.0/8 2 0 2
        |-- 127.0.0.0
           /8 host LOCAL
        |-- 127.0.0.1
           /32 host LOCAL
"""
IF_INET6 = "00000000000000000000000000000001 01 80 10 80       lo\n20010db8000000000000000000000001 02 40 00 80     eth0\n"


def codes(findings: list[checks.Finding]) -> list[str]:
    for finding in findings:
        assert set(finding) == {"code", "level", "message", "variable", "value", "accepted", "fix"}
        assert all(finding.values())
    return [finding["code"] for finding in findings]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (DEBIAN, []),
        (UBUNTU, ["OS_UNTESTED"]),
        ("ID=ubuntu\nVERSION_ID=26.04\n", ["OS_UNTESTED"]),
        ("ID=debian\nVERSION_ID=11\n", ["OS_UNSUPPORTED"]),
        ("ID=debian\nVERSION_ID=12\n", []),
        ("ID=ubuntu\nVERSION_ID=22.04\n", ["OS_UNSUPPORTED"]),
        ("", ["OS_UNSUPPORTED"]),
    ],
)
def test_operating_system(text: str, expected: list[str]) -> None:
    findings = checks.check_os(host_facts.parse_os_release(text), checks.SUPPORTED)
    assert codes(findings) == expected
    if findings:
        assert findings[0]["accepted"].startswith("debian 12 or debian 13")


@pytest.mark.parametrize(
    ("architecture", "python", "init", "expected"),
    [
        ("x86_64", (3, 13, 5), "systemd", []),
        ("aarch64", (3, 9, 0), "systemd", []),
        ("i686", (3, 13, 5), "systemd", ["ARCHITECTURE_UNSUPPORTED"]),
        ("x86_64", (3, 8, 10), "systemd", ["PYTHON_UNSUPPORTED"]),
        ("x86_64", (3, 13, 5), "init", ["SYSTEMD_MISSING"]),
        ("s390x", (2, 7, 18), "", ["ARCHITECTURE_UNSUPPORTED", "PYTHON_UNSUPPORTED", "SYSTEMD_MISSING"]),
    ],
)
def test_machine(architecture: str, python: tuple[int, ...], init: str, expected: list[str]) -> None:
    assert codes(checks.check_machine(architecture, python, init)) == expected


@pytest.mark.parametrize(
    ("architecture", "flags", "tiers", "expected"),
    [
        ("x86_64", ["sse2", "avx"], ["mongodb"], []),
        ("x86_64", ["sse2"], ["mongodb"], ["PROCESSOR_WITHOUT_AVX"]),
        ("x86_64", ["sse2"], ["redis"], []),
        ("aarch64", [], ["mongodb"], []),
    ],
)
def test_processor(architecture: str, flags: list[str], tiers: list[str], expected: list[str]) -> None:
    assert codes(checks.check_processor(architecture, flags, tiers)) == expected


@pytest.mark.skipif(sys.byteorder != "little", reason="recorded on a little-endian machine")
def test_listeners() -> None:
    assert host_facts.parse_listeners(TCP) == [host_facts.Listener("0.0.0.0", 9000, 4711), host_facts.Listener("127.0.0.1", 6379, 4713)]
    assert host_facts.parse_listeners(TCP6) == [host_facts.Listener("::", 80, 4714), host_facts.Listener("2001:db8::1", 443, 4715)]
    assert host_facts.parse_listeners("") == []


def test_addresses() -> None:
    own = host_facts.parse_local_addresses(FIB_TRIE, IF_INET6)
    assert own == {"192.0.2.31", "127.0.0.1", "::1", "2001:db8::1"}
    assert codes(checks.check_address("192.0.2.31", own)) == []
    assert codes(checks.check_address("2001:0db8::1", own)) == []
    assert codes(checks.check_address("192.0.2.255", own)) == ["ADDRESS_NOT_ON_HOST"]
    assert codes(checks.check_address("data1.example.org", own)) == []
    assert codes(checks.check_address(None, own)) == []


@pytest.mark.parametrize(
    ("process", "init", "container", "unit"),
    [
        # cgroup v2, the engine's systemd driver
        (f"0::/system.slice/docker-{INNER}.scope\n", "0::/init.scope\n", INNER, None),
        ("0::/system.slice/nginx.service\n", "0::/init.scope\n", None, "nginx.service"),
        # cgroup v1, the engine's cgroupfs driver
        (f"4:memory:/docker/{INNER}\n1:name=systemd:/docker/{INNER}\n", "4:memory:/\n1:name=systemd:/init.scope\n", INNER, None),
        # the host is itself a container: what process 1 is in does not count
        (f"1:name=systemd:/docker/{OUTER}/system.slice/ssh.service\n", f"1:name=systemd:/docker/{OUTER}/init.scope\n", None, "ssh.service"),
        (f"4:memory:/docker/{INNER}\n", f"4:memory:/docker/{OUTER}\n", INNER, None),
        (f"1:name=systemd:/docker/{OUTER}/docker/{INNER}\n", f"1:name=systemd:/docker/{OUTER}/init.scope\n", INNER, None),
        ("", "", None, None),
    ],
)
def test_cgroups(process: str, init: str, container: str | None, unit: str | None) -> None:
    assert host_facts.container_of(process, init) == container
    assert host_facts.unit_of(process) == unit


MINIO = {"port": 9000, "tier": "minio", "purpose": "S3", "variable": "minio_port"}
REGISTRY = {"port": 5000, "tier": "registry", "purpose": "image registry", "variable": ""}
ALERTMANAGER = {"port": 9093, "tier": "prometheus", "purpose": "Alertmanager", "variable": ""}
EXPORTER = {"port": 9110, "tier": "exporter", "purpose": "metrics of the host", "variable": ""}
ANY = host_facts.Listener("0.0.0.0", 9000, 1)
OWN_MEMBER = host_facts.Container(INNER, "minio-minio-1", "minio", (9000,))
STRANGER = host_facts.Container(INNER, "blog", None, (9000,))


@pytest.mark.parametrize(
    ("port", "listener", "holder", "containers", "text"),
    [
        (MINIO, None, None, None, None),
        (MINIO, host_facts.Listener("0.0.0.0", 9001, 1), host_facts.Holder(9, "nginx"), None, None),
        (MINIO, ANY, host_facts.Holder(812, "nginx", "nginx.service"), None, "nginx (process 812, unit nginx.service) on 0.0.0.0"),
        (MINIO, ANY, host_facts.Holder(812, "python3"), None, "python3 (process 812)"),
        (MINIO, ANY, None, None, "cannot be seen"),
        (MINIO, ANY, host_facts.Holder(7, "minio", None, INNER), [OWN_MEMBER], None),
        (MINIO, ANY, host_facts.Holder(7, "minio", None, INNER), None, None),
        (MINIO, ANY, host_facts.Holder(7, "minio", None, INNER), [STRANGER], "container blog"),
        (MINIO, ANY, host_facts.Holder(7, "docker-proxy", "docker.service"), [OWN_MEMBER], None),
        (MINIO, ANY, host_facts.Holder(7, "docker-proxy", "docker.service"), [STRANGER], "container blog"),
        (MINIO, ANY, host_facts.Holder(7, "dockerd", "docker.service"), None, None),
        (REGISTRY, host_facts.Listener("::", 5000, 1), host_facts.Holder(5, "docker-registry", "docker-registry.service"), None, None),
        (
            {**REGISTRY, "units": ["other.service", "docker-reg*.service"]},
            host_facts.Listener("::", 5000, 1),
            host_facts.Holder(5, "systemd-socket-", "docker-registry.service"),
            None,
            None,
        ),
        (MINIO, ANY, host_facts.Holder(5, "docker-registry", "docker-registry.service"), None, "docker-registry"),
        (ALERTMANAGER, host_facts.Listener("::", 9093, 1), host_facts.Holder(5, "prometheus-aler", "prometheus-alertmanager.service"), None, None),
        (EXPORTER, host_facts.Listener("::", 9110, 1), host_facts.Holder(5, "prometheus-node", "platform-exporter.service"), None, None),
    ],
)
def test_ports(
    port: dict[str, t.Any],
    listener: host_facts.Listener | None,
    holder: host_facts.Holder | None,
    containers: list[host_facts.Container] | None,
    text: str | None,
) -> None:
    findings = checks.check_ports([port], [listener] if listener else [], {1: holder} if holder else {}, containers)
    assert codes(findings) == (["PORT_TAKEN"] if text else [])
    if text:
        assert text in findings[0]["message"] and findings[0]["value"] == str(port["port"])


@pytest.mark.parametrize(
    ("groups", "running", "left"),
    [
        (["edge", "ops"], ["edge", None], []),
        (["ops"], ["edge", "edge", "worker", "neo4j", None], ["edge", "neo4j", "worker"]),
        # It leaves the replica set first, which takes a member that answers; nodes of MinIO cannot leave.
        ([], ["mongodb", "minio"], []),
        (None, ["edge"], []),
        (["edge"], None, []),
    ],
)
def test_tiers_without_their_group(groups: list[str] | None, running: list[str | None] | None, left: list[str]) -> None:
    containers = running and [host_facts.Container("1", "name", tier) for tier in running]
    findings = checks.check_left(groups, containers)
    assert codes(findings) == ["TIER_LEFT"] * len(left)
    assert [finding["variable"] for finding in findings] == [f"group {tier}" for tier in left]


def test_a_tier_from_outside_can_be_left_and_an_application_cannot() -> None:
    labels = [{"novacorrente.tier": "cache"}, {"novacorrente.tier": "api", "novacorrente.app": "api"}, {"novacorrente.tier": "redis"}]
    containers = host_facts.parse_containers(json.dumps([{"Id": OUTER, "Labels": each} for each in labels]))
    assert [finding["variable"] for finding in checks.check_left([], containers, ["api", "cache"])] == ["group cache"]


@pytest.mark.parametrize(("processes", "found"), [(["memcached"], []), (None, ["PORT_TAKEN"])])
def test_a_process_that_the_descriptor_names_may_hold_its_port(processes, found) -> None:
    assert codes(checks.check_ports([{**MINIO, "processes": processes}], [ANY], {1: host_facts.Holder(812, "memcached")}, None)) == found


def test_how_to_free_a_port() -> None:
    unit = checks.check_ports([MINIO], [ANY], {1: host_facts.Holder(812, "nginx", "nginx.service")}, None)[0]
    assert "systemctl disable --now nginx.service" in unit["fix"]
    process = checks.check_ports([MINIO], [ANY], {1: host_facts.Holder(812, "python3")}, None)[0]
    assert "minio_port" in process["fix"]


@pytest.mark.parametrize(
    ("spaces", "expected"),
    [
        ([host_facts.Space("/srv/platform", "/", 1, 50.0, 10**6)], []),
        ([host_facts.Space("/srv/platform", "/", 1, 4.9, 10**6)], ["DISK_FULL"]),
        ([host_facts.Space("/srv/platform", "/", 1, 50.0, 10)], ["INODES_FULL"]),
        ([host_facts.Space("/srv/platform", "/", 1, 50.0, None)], []),
        ([host_facts.Space("/srv/platform", "/", 1, 1.0, 5), host_facts.Space("/var/lib/docker", "/", 1, 1.0, 5)], ["DISK_FULL", "INODES_FULL"]),
        ([host_facts.Space("/srv/platform", "/srv", 1, 1.0, None), host_facts.Space("/var/lib/docker", "/", 2, 1.0, None)], ["DISK_FULL", "DISK_FULL"]),
    ],
)
def test_disk(spaces: list[host_facts.Space], expected: list[str]) -> None:
    assert codes(checks.check_disk(spaces, 5, 100000)) == expected


def test_a_full_disk_names_the_images_of_the_registry_on_it(tmp_path: pathlib.Path) -> None:
    root = f"{tmp_path}/"
    assert host_facts.space_of_images(root) is None
    config = tmp_path / "etc/docker/registry/config.yml"
    config.parent.mkdir(parents=True)
    config.write_text(f"storage:\n  filesystem:\n    rootdirectory: {tmp_path}/images\n", encoding="utf-8")
    images = host_facts.space_of_images(root)
    assert images and images.path == f"{tmp_path}/images"
    full = [host_facts.Space("/srv/platform", "/", device, 1.0, None) for device in (images.device, images.device + 1)]
    assert [images.path in finding["fix"] for finding in checks.check_disk(full, 5, 100000, images)] == [True, False]


def test_space_of_a_directory_that_is_not_there_yet(tmp_path: pathlib.Path) -> None:
    space = host_facts.space_of(str(tmp_path / "not" / "yet"))
    assert space.free_gib > 0 and os.path.ismount(space.mount)


@pytest.mark.parametrize(("total", "needed", "expected"), [(8000, 4000, []), (3900, 4000, []), (3000, 4000, ["MEMORY_TOO_SMALL"]), (100, 0, [])])
def test_memory(total: int, needed: int, expected: list[str]) -> None:
    findings = checks.check_memory(total, needed, {"minio_memory_limit": 2048})
    assert codes(findings) == expected
    if findings:
        assert "minio_memory_limit 2048 MiB" in findings[0]["message"]


@pytest.mark.parametrize(
    ("host", "before", "after", "expected"),
    [
        (100.0, 100.0, 101.0, None),
        (105.9, 100.0, 101.0, None),
        (106.1, 100.0, 101.0, "5 s ahead"),
        (94.9, 100.0, 101.0, "5 s behind"),
        # a call that took 20 s says nothing about a clock 15 s ahead of its start
        (115.0, 100.0, 120.0, None),
        (0.0, 100000.0, 100001.0, "100000 s behind"),
    ],
)
def test_clock(host: float, before: float, after: float, expected: str | None) -> None:
    findings = checks.check_clock(host, before, after, 5)
    assert codes(findings) == (["CLOCK_OFF"] if expected else [])
    if expected:
        assert expected in findings[0]["message"]


def test_kernel_and_user() -> None:
    assert codes(checks.check_kernel({"overlay": True, "nf_tables": False})) == ["KERNEL_FEATURE_MISSING"]
    assert codes(checks.check_user(0)) == []
    assert codes(checks.check_user(1000)) == ["BECOME_FAILED"]


def test_a_dry_run_needs_a_package_that_a_real_one_installs(tmp_path: pathlib.Path) -> None:
    assert codes(checks.check_dry_run(host_facts.installed(["python3-apt"], str(tmp_path)))) == ["DRY_RUN_WITHOUT_APT"]
    (tmp_path / "var/lib/dpkg/info").mkdir(parents=True)
    (tmp_path / "var/lib/dpkg/info/python3-apt.md5sums").touch()
    assert codes(checks.check_dry_run(host_facts.installed(["python3-apt"], str(tmp_path)))) == []


def test_all_codes_are_known_with_their_level() -> None:
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES

    source = pathlib.Path(checks.__file__).read_text(encoding="utf-8")
    names = {line.strip().strip('",') for line in source.splitlines() if line.strip().startswith('"') and line.strip().strip('",').isupper()}
    names = {name for name in names if "_" in name}
    assert len(names) >= 12 and names <= set(CODES)
    assert checks.check_kernel({"overlay": False})[0]["level"] == CODES["KERNEL_FEATURE_MISSING"].level


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({}, []),
        ({"etc/systemd/system/multi-user.target.wants/ufw.service": "", "etc/ufw/ufw.conf": "# x\nENABLED=yes\n"}, ["ufw"]),
        ({"etc/systemd/system/multi-user.target.wants/ufw.service": "", "etc/ufw/ufw.conf": "ENABLED=no\n"}, []),
        ({"etc/ufw/ufw.conf": "ENABLED=yes\n"}, []),
        ({"sys/fs/cgroup/system.slice/firewalld.service/cgroup.procs": "812"}, ["firewalld"]),
        ({"etc/systemd/system/multi-user.target.wants/firewalld.service": ""}, ["firewalld"]),
    ],
)
def test_what_is_in_the_way_of_the_platforms_own(tmp_path: pathlib.Path, files: dict[str, str], expected: list[str]) -> None:
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content, encoding="utf-8")
    firewalls = host_facts.other_firewalls(str(tmp_path))
    assert firewalls == expected
    assert codes(checks.check_firewalls(firewalls)) == ["FIREWALL_FOREIGN"] * len(firewalls)


def test_this_machine_can_be_read() -> None:
    wanted = preflight.Wanted("127.0.0.1", [MINIO], ["/srv/platform"], 0, 0, 0, {})
    findings, facts = preflight.poll(wanted)
    assert "ADDRESS_NOT_ON_HOST" not in codes(findings)
    assert facts["memory_mib"] > 0 and facts["python"].count(".") == 2 and "127.0.0.1" in facts["addresses"]


@pytest.mark.parametrize(
    ("release", "found"),
    [
        ("6.12.48+deb13-amd64", False),
        ("6.2.0", False),
        ("6.19-rc1", True),
        ("7.0.0-30-generic", True),
        ("7.0.13", True),
        ("7.0.14", False),
        ("7.1.5-arch1-2", False),
        ("unknown", False),
    ],
)
def test_kernels_on_which_mongodb_does_not_start(release: str, found: bool) -> None:
    for running, installed in ((release, ""), ("6.1.0", release)):
        assert codes(checks.check_kernel_release(running, installed, "8.0")) == ["KERNEL_BREAKS_MONGODB"] * found
        assert checks.check_kernel_release(running, installed, "7.0") == []


@pytest.mark.parametrize(
    ("running", "upstream", "installed", "version", "fix"),
    [
        ("7.0.0-38-generic", "7.0.14", "", "8.0.37", ""),
        ("7.0.0-38-generic", "7.0.14", "7.0.0-41-generic", "8.0.40", ""),
        ("7.0.0-38-generic", "7.0.14", "", "9.1.0", ""),
        ("7.0.0-38-generic", "7.0.14", "", "8.0.34", "images_update=mongodb"),
        ("7.0.0-38-generic", "7.0.14", "", "8.0", "images_update=mongodb"),
        ("7.0.0-38-generic", "7.0.14", "", "8.3.11", "images_update=mongodb"),
        ("7.0.0-30-generic", "7.0.12", "", "8.0.37", "Boot an accepted kernel"),
        ("7.0.0-30-generic", "7.0.12", "", "7.0.43", ""),
        ("6.8.0-90-generic", "6.8.12", "7.0.0-30-generic", "8.0.37", "apt-get remove"),
    ],
)
def test_a_newer_mongodb_starts_on_ubuntus_fixed_kernels(running, upstream, installed, version, fix):
    found = checks.check_kernel_release(running, installed, version, f"Ubuntu {running} {upstream}\n")
    assert len(found) == bool(fix) and all(fix in each["fix"] for each in found)


SNAPSHOTTER = '{"DockerRootDir": "/mnt/docker", "DriverStatus": [["driver-type", "io.containerd.snapshotter.v1"]]}'


@pytest.mark.parametrize(
    ("info", "config", "directories"),
    [
        ("", "", []),
        ('{"DockerRootDir": "/mnt/docker", "DriverStatus": [["Backing Filesystem", "extfs"]]}', 'root = "/mnt/images"', ["/mnt/docker"]),
        ('{"DockerRootDir": "/var/lib/docker", "DriverStatus": null}', "", ["/var/lib/docker"]),
        (SNAPSHOTTER, '#root = "/old"\n[plugins.x]\n  root = "/other"\n', ["/mnt/docker", "/var/lib/containerd"]),
        (SNAPSHOTTER, "version = 2\nroot = '/mnt/images'\n", ["/mnt/docker", "/mnt/images"]),
    ],
)
def test_the_engine_tells_which_disks_it_fills(info: str, config: str, directories: list[str]) -> None:
    assert docker.engine_directories(info, config) == directories
