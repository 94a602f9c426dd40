# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/README.md as it is shipped, typed on a laptop without Docker, for three rented servers.

The tests go on from each other. With E2E_KEEP=1 the machines stay, and `-k` goes on with any test.
"""

import http.client
import itertools
import json
import re
import socket
import ssl
import uuid

import pytest

from harness import internet, lab_hosts, pages, rented, support
from harness.rented import ADDRESSES, DOMAIN, typed

PAGE = "inventories/README.md"
STEPS = re.findall(r"(?m)^ {7}(\S.*)$", pages.section(PAGE, "The first deployment"))
*SET_UP, DEPLOY, RUN_PIPELINE, _SHOW_PASSWORD = STEPS
EDGES = {name: ADDRESSES[name] for name in ("node1", "node2")}
FREE_ADDRESS = "198.18.0.214"
# What the refusal of root advises.
AS_DEPLOY = ("  vars:\n", "  vars:\n    ansible_user: deploy\n")
WATCH = f"ssh -q deploy@{ADDRESSES['node3']} sudo platform-watch"
# As if 70 of the certificate's 90 days had passed. The hosts share the machine's clock, so the record is changed.
AGE = f"""python3 - <<END
import json, pathlib
file = pathlib.Path("/var/lib/platform-certificates/public/{DOMAIN}.json")
order = json.loads(file.read_text())
file.write_text(json.dumps({{**order, **{{key: order[key] - 70 * 86400 for key in ("begins", "expires")}}}}))
END"""


@pytest.fixture(scope="module", autouse=True)
def machines():
    if not (support.KEEP and len(lab_hosts.ids(rented.MACHINES)) == len(rented.MACHINES)):
        rented.create()
    yield
    if not support.KEEP:
        rented.remove()


def connect(address):
    """As a browser that trusts only the lab's Let's Encrypt."""
    trust = ssl.create_default_context(cadata=internet.issuing_root())
    return trust.wrap_socket(socket.create_connection((address, 443), 30), server_hostname=DOMAIN)


def serial(address=internet.BALANCER):
    with connect(address) as stream:
        return stream.getpeercert()["serialNumber"]


def ask(method, path, body=None, headers=None, address=internet.BALANCER):
    connection = http.client.HTTPConnection(DOMAIN)
    with connect(address) as connection.sock:
        given = {"Content-Type": "application/json", **(headers or {})}
        connection.request(method, path, body and json.dumps(body), given)
        answer = connection.getresponse()
        text = answer.read()
    assert answer.status in (200, 201), f"{method} {path}: {answer.status} {text[:300]}"
    return json.loads(text)


def login(address=internet.BALANCER):
    body = {"username": "admin", "password": rented.secret("api_admin_password")}
    token = ask("POST", "/api/v1/auth/token", body, address=address)["access_token"]
    return {"Authorization": f"Bearer {token}"}


def has_built():
    return "images.lock.yml" in typed("ls inventories/prod/group_vars/all").text


def follow_the_advice_for_root(command):
    (advice,) = re.findall(r"`(for login in .*?)`", typed(command, succeeds=False).text)
    typed(advice)
    assert [typed(f"ssh deploy@{address} sudo whoami").text for address in ADDRESSES.values()] == ["root\n"] * 3


def test_the_set_up_needs_neither_root_nor_docker():
    typed("! command -v docker")
    sudo = "journalctl --quiet _COMM=sudo | wc -l"
    before = rented.as_root("laptop", sudo)
    typed(" && ".join([*SET_UP, "corrente --version", "ansible-playbook --version"]))
    password = typed("stat -c %a ~/.prod-vault-password; sha256sum ~/.prod-vault-password").text
    typed(" && ".join(SET_UP))
    assert typed("stat -c %a ~/.prod-vault-password; sha256sum ~/.prod-vault-password").text == password
    assert password.startswith("600\n") and rented.as_root("laptop", sudo) == before
    rented.add_container_limits()


def test_a_server_with_only_root_is_refused_before_a_build_and_the_advice_works():
    rented.edit_hosts(("vip: change-me", f"vip: {FREE_ADDRESS}"))
    typed("echo 'User root' > ~/.ssh/config")
    follow_the_advice_for_root(DEPLOY)
    typed("rm ~/.ssh/config")
    assert not has_built()


def test_an_address_that_the_network_does_not_deliver_is_refused_before_a_build():
    rented.edit_hosts(AS_DEPLOY, ("vip: change-me", f"vip: {FREE_ADDRESS}"))
    for name in EDGES:
        rented.as_root(name, f"ip route add blackhole {FREE_ADDRESS}")
    try:
        shown = typed(DEPLOY, succeeds=False).text
    finally:
        for name in EDGES:
            rented.as_root(name, f"ip route delete blackhole {FREE_ADDRESS}")
    assert re.findall(r"(?m)^ERROR (.*)", shown) == ["VIP_NOT_DELIVERED on node1, node2"]
    assert "edge_load_balancer_networks" in shown and not has_built()
    assert not any(rented.as_root(name, f"ip address show to {FREE_ADDRESS}") for name in EDGES)


def test_the_address_of_a_load_balancer_is_not_taken_for_a_virtual_one():
    table = pages.section("docs/guides/domains.md", "Several edge hosts")
    ports = {int(public): int(target) for public, target in re.findall(r"TCP port (\d+) \| to port (\d+)", table)}
    path, port = re.findall(r"`GET (\S+)` on port (\d+)", table)[0]
    internet.start_load_balancer(EDGES.values(), ports, port + path)
    rented.edit_hosts(AS_DEPLOY, ("vip: change-me", f"vip: {internet.BALANCER}"))
    shown = typed(DEPLOY, succeeds=False).text
    assert re.findall(r"(?m)^ERROR (.*)", shown) == ["VIP_IN_USE on node1, node2"] and not has_built()


def test_the_first_deployment_builds_and_starts_everything():
    rented.edit_hosts(
        AS_DEPLOY,
        ("vip: change-me", f"vip: {internet.BALANCER}"),
        ("# edge_load_balancer_networks: [change-me]", f"edge_load_balancer_networks: [{internet.BALANCER}/32]"),
        ("# edge_proxy_protocol", "edge_proxy_protocol"),
    )
    run = typed(DEPLOY)
    print(f"The first deployment took {run.seconds:.0f} s.")
    assert f"{DOMAIN} is live" in run.text and "WARNING:" not in run.text
    changed = typed("git status --porcelain").text
    names = {line.rpartition("/")[2] for line in changed.splitlines()}
    assert names == {"hosts.yml", "overlay.yml", "vault.yml", "images.lock.yml"}
    assert "RELEASE.2026-" in rented.as_root("node1", "docker exec $(docker ps -qf name=^minio) minio --version")


def test_each_edge_serves_a_certificate_from_lets_encrypt():
    assert len({serial() for _request in range(6)}) == len(EDGES)


def test_the_pipeline_fills_gold():
    typed(RUN_PIPELINE)
    admin = login()
    names = {table["name"] for table in ask("GET", "/api/v1/tables", headers=admin)["tables"]}
    assert names == {"weather", "weather_monthly", "electricity", "employment"}
    assert len(ask("GET", "/api/v1/tables/weather?limit=1000&offset=1000", headers=admin)["rows"]) == 461


def test_a_request_is_found_in_the_logs_and_as_a_trace():
    request, trace = uuid.uuid4().hex, uuid.uuid4().hex
    headers = {**login(), "X-Request-ID": request, "traceparent": f"00-{trace}-00f067aa0ba902b7-01"}
    ask("GET", "/api/v1/insights", headers=headers)

    def lines():
        found = typed(f"{WATCH} logs --request {request}").text
        return [json.loads(line) for line in found.splitlines()]

    def spans():
        return typed(f"{WATCH} trace {request}").text.lower()

    support.wait_for("the log lines", lambda: {"edge", "api"} <= {line.get("tier") for line in lines()}, 90, 3)
    support.wait_for("the trace", lambda: "mongodb find" in spans(), 90, 3)
    # The edge has the visitor's address, and not the load balancer's.
    assert [line["fields"]["client"] for line in lines() if line.get("tier") == "edge"] == [lab_hosts.CONTROLLER]


def test_a_second_run_changes_nothing():
    def state():
        started = "docker inspect --format '{{.Name}} {{.State.StartedAt}}' $(docker ps -qf label=novacorrente.tier)"
        files = typed("sha256sum inventories/prod/group_vars/all/*.yml").text
        return files, [sorted(rented.as_root(name, started).splitlines()) for name in ADDRESSES]

    before = state()
    run = typed(f"ANSIBLE_STDOUT_CALLBACK=ansible.builtin.default {DEPLOY}")
    assert set(run.recap()) == set(ADDRESSES)
    assert run.changed() == {}
    assert state() == before
    assert "healthy" in typed("corrente -e prod status").text


def test_with_one_edge_host_off_visitors_read_and_write_and_a_certificate_is_renewed():
    admin, offsets = login(), itertools.count(1)

    def write_and_read():
        path = f"/api/v1/insights/{uuid.uuid4().hex}"
        ask("PUT", path, {"title": path}, admin)
        return ask("GET", path, headers=admin)["title"] == path

    def read_table():
        """Another row each time, so that MinIO answers and not the cache."""
        return bool(ask("GET", f"/api/v1/tables/weather?limit=1&offset={next(offsets)}", headers=admin)["rows"])

    rented.cut_power("node1")
    try:
        # Each store has a failover of its own. MinIO stalls until it has noticed that a node is silent.
        seconds = support.wait_for("insights", lambda: all(write_and_read() for _each in range(4)), 120)
        later = support.wait_for("tables", lambda: all(read_table() for _each in range(10)), 90)
        print(f"Visitors could write again after {seconds:.0f} s, and read tables after {seconds + later:.0f} s.")
        assert all(write_and_read() and read_table() for _each in range(30))
        before = serial()
        rented.as_root("node2", f"{AGE}\nsystemctl start platform-certificates.service")
        support.wait_for("a new certificate", lambda: serial() != before, 60)
        assert write_and_read()
    finally:
        rented.boot("node1")
