# SPDX-License-Identifier: GPL-3.0-or-later
"""Hardened hosts with people on them, through an audit and a reboot. It has four hosts of its own, since neither can be undone."""

from __future__ import annotations

import json
import re
import shlex
import subprocess

import pytest

from harness import lab_hosts, rollouts, small_platform, support, visitors

pytestmark = pytest.mark.long

ALL = list(small_platform.HOSTS)
GROUPS = {**small_platform.EDGE, "mongodb": ALL[:3], "redis": ALL[:3], "minio": ALL, "prometheus": ["small3"]}
PLATFORM = small_platform.Platform("hardened", GROUPS, images={"httpbin": "go-httpbin:2.18.3", "nginx": "nginx:1"})
ROLES = {"ana": "admin", "carla": "viewer"}

# Runs on small3, which every store admits. Prints for each service whether a read and a write succeed.
ACCESS = """
import json, ssl, sys, urllib.request, base64, pymongo, redis
user, password, addresses = "person_" + sys.argv[1], sys.argv[2], sys.argv[3:]
ca = "/srv/platform/mongodb/live/tls/ca.crt"
def works(action):
    try:
        action()
    except (pymongo.errors.OperationFailure, redis.exceptions.AuthenticationError, redis.exceptions.ResponseError, urllib.error.HTTPError):
        return False
    return True
def page(port):
    login = {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}
    urllib.request.urlopen(urllib.request.Request(f"https://{addresses[2]}:{port}/-/ready", headers=login), context=ssl.create_default_context(cafile=ca))
notes = pymongo.MongoClient(addresses, username=user, password=password, tls=True, tlsCAFile=ca, replicaSet="platform").e2e.notes
queues = [redis.Redis(address, 6380, username=user, password=password, ssl=True, ssl_ca_certs=ca) for address in addresses]
print(json.dumps({
    "mongodb": [works(notes.find_one), works(lambda: notes.insert_one({}))],
    "redis": [any(works(lambda: queue.get("e2e")) for queue in queues), any(works(lambda: queue.set("e2e", 1)) for queue in queues)],
    "monitoring": [works(lambda: page(9090)), works(lambda: page(9093))],
}))
"""


@pytest.fixture(scope="module")
def keys(tmp_path_factory):
    folder = tmp_path_factory.mktemp("keys")
    for name in ROLES:
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / name], check=True)
    return folder


def people(keys, *names):
    return [{"name": name, "role": ROLES[name], "keys": [(keys / f"{name}.pub").read_text()]} for name in names]


@pytest.fixture(scope="module", autouse=True)
def converged_lab(keys):
    given = {"platform_people": people(keys, *ROLES), "platform_people_passwords": {name: small_platform.secret(name) for name in ROLES}}
    given["host_audit_exceptions"] = [{"check": "lynis *-*", "reason": "A container has the kernel, the resolver and the packages that it was given."}]
    with PLATFORM.running(platform_security_profile="strict", host_ssh_only_users=["operator"], **given):
        yield


def ssh(keys, name, host, command):
    options = ["BatchMode=yes", "IdentitiesOnly=yes", "ControlPath=none", "StrictHostKeyChecking=accept-new", f"UserKnownHostsFile={keys}/known"]
    words = ["ssh", "-n", *(f"-o{option}" for option in options), "-i", str(keys / name), f"{name}@{support.address(host)}", command]
    return subprocess.run(words, capture_output=True, timeout=60, check=False).returncode


def access(name):
    found = json.loads(
        support.ssh("small3", shlex.join(["python3", "-c", ACCESS, name, small_platform.secret(name), *map(support.address, ALL[:3])]), timeout=120)
    )
    signing = [
        "--aws-sigv4",
        "aws:amz:us-east-1:s3",
        "--user",
        f"person_{name}:{small_platform.secret(name)}",
        "--header",
        "x-amz-content-sha256: UNSIGNED-PAYLOAD",
    ]
    curl = ["curl", "--silent", "--output", "/dev/null", "--write-out", "%{http_code}", "--cacert", "/srv/platform/mongodb/live/tls/ca.crt", *signing]
    base = f"https://{support.address('small4')}:9000"
    asked = ([f"{base}/"], ["--request", "PUT", "--data", "a", f"{base}/probe/e2e-people"])
    return {**found, "s3": [support.ssh("small3", shlex.join([*curl, *words])) == "200" for words in asked]}


def each_service(read, write):
    return dict.fromkeys(("mongodb", "redis", "monitoring", "s3"), [read, write])


def test_a_second_run_changes_nothing():
    assert support.succeed("hardened-again").changed() == {}


def test_the_audit_has_no_failure_and_lynis_gives_80():
    run = support.playbook("audit", playbook="playbooks/audit.yml", timeout=1500)
    report = (PLATFORM.inventory / "reports" / "audit.md").read_text()
    print(report)
    indexes = {host: int(index) for host, index in re.findall(r"(?m)^\| (\w+) \| (\d+) \|$", report)}
    assert (sorted(indexes), min(indexes.values()) >= 80) == (ALL, True), indexes
    assert run.code == 0, run.text[-4000:]
    assert "| small1 | 27017 | small2, small3" in report


def test_a_viewer_reads_and_an_admin_writes(keys):
    assert {(ssh(keys, "carla", host, "true"), ssh(keys, "carla", host, "sudo -n true"), ssh(keys, "ana", host, "sudo -n true")) for host in ALL} == {(0, 1, 0)}
    assert ssh(keys, "carla", "small1", "docker ps") == 1
    assert (access("carla"), access("ana")) == (each_service(True, False), each_service(True, True))


def test_the_platform_works_after_a_reboot():
    with lab_hosts.coming_back("small1", "small2"), visitors.traffic(lambda _number: visitors.ask("/get"), rate=5) as seen:
        asked = rollouts.extra(maintenance_reboot="true", maintenance_hosts="small1,small2")
        support.succeed("hardened-reboot", "-e", asked, playbook="playbooks/maintenance.yml", timeout=rollouts.ALL_TIERS)
    seen.assert_none_failed("the reboot of hardened hosts")
    assert support.ssh("small1", "sysctl -n net.ipv4.ip_forward net.ipv4.conf.all.log_martians").split() == ["1", "1"]


def test_a_removed_person_cannot_log_in_anywhere(keys):
    PLATFORM.change(platform_people=people(keys, "carla"))
    support.succeed("hardened-removed", timeout=rollouts.ALL_TIERS)
    assert {ssh(keys, "ana", host, "true") for host in ALL} == {255}
    assert (access("ana"), access("carla")) == (each_service(False, False), each_service(True, False))
