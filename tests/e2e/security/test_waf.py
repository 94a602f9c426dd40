# SPDX-License-Identifier: GPL-3.0-or-later
"""The web application firewall, limits and bans on the lab's edge, with the example application behind it."""

from __future__ import annotations

import concurrent.futures
import json
import pathlib
import re

import pytest
from waf_samples import PORTUGUESE, SAMPLES

from harness import app_images, lab_hosts, load, rollouts, support, visitors

pytestmark = pytest.mark.long

PLAIN_NGINX = "spa:1"
# Runs on an outsider: holds unfinished requests open, sends some more, and prints how often each status came.
CLIENT = """
import collections, http.client, json, socket, ssl, sys, time
address, held, count, pause = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4])
context = ssl.create_default_context(cadata=sys.argv[5])
slow = [context.wrap_socket(socket.create_connection((address, 443), 30), server_hostname=address) for _ in range(held)]
for stream in slow:
    stream.sendall(b"GET /health HTTP/1.1\\r\\nHost: x")
found = collections.Counter()
for _ in range(count):
    connection = http.client.HTTPSConnection(address, timeout=30, context=context)
    connection.request("GET", "/api/v1/tables", headers={"User-Agent": "e2e"})
    found[connection.getresponse().status] += 1
    connection.close()
    time.sleep(pause)
print(json.dumps(found))
"""


@pytest.fixture(scope="module")
def settings():
    return {
        "platform_security_profile": "strict",
        "edge_limits": [{"application": "api", "path": "/api/v1/tables", "rate": 5}],
        "edge_ban_after": 50,
        "edge_ban_seconds": 60,
    }


@pytest.fixture(scope="module")
def turned_on(settings):
    """The rollout, with a writer and a reader beside the probe."""
    with load.Load(load.token()) as traffic:
        run = rollouts.converge("waf-on", "edge", **settings)
    assert run.code == 0, run.text[-4000:]
    return traffic


def test_an_image_without_modsecurity_is_refused_before_a_restart():
    app_images.push(PLAIN_NGINX)
    digest = json.loads((app_images.layout(PLAIN_NGINX) / "index.json").read_text())["manifests"][0]["digest"]
    image = f"{app_images.reference(PLAIN_NGINX).rpartition(':')[0]}@{digest}"
    before = rollouts.running()
    run = rollouts.converge("waf-missing", "edge", edge_waf_mode="block", edge_nginx_image=image)
    assert (run.code != 0, "has no ModSecurity" in run.text, rollouts.restarted_since(before)) == (True, True, [])


def test_the_change_from_standard_to_strict_costs_no_request(turned_on):
    assert turned_on.failures == []
    rollouts.assert_unnoticed()


@pytest.mark.usefixtures("turned_on")
@pytest.mark.parametrize("category", SAMPLES)
def test_a_sample_of_each_category_is_blocked(category):
    sample = SAMPLES[category]
    status, body = visitors.ask(f"/api/v1/tables?{sample.query}", method=sample.method, headers=dict(sample.headers))
    assert (status, "web application firewall" in body) == (403, True)


@pytest.mark.usefixtures("turned_on")
def test_the_example_application_works():
    token = load.token()
    status, page = visitors.ask("/")
    assert status == 200
    assert {visitors.ask(path)[0] for path in re.findall(r'"(/assets/[^"]+)"', page)} == {200}
    table = load.ask(token, "GET", "/api/v1/tables")[1]["tables"][0]["name"]
    assert load.ask(token, "GET", f"/api/v1/tables/{table}?limit=10&offset=0")[0] == 200
    for number, text in enumerate(PORTUGUESE):
        path = f"/api/v1/insights/e2e-waf-{number}"
        assert load.ask(token, "PUT", path, {"title": "Produção", "text": text})[0] in (200, 201)
        assert load.ask(token, "PATCH", path, {"title": "Manutenção"})[0] == 200
        assert load.ask(token, "GET", path)[1]["text"] == text
        assert load.ask(token, "DELETE", path)[0] == 204


@pytest.mark.usefixtures("turned_on")
def test_one_client_is_limited_and_banned_while_another_is_served():
    def visit(client, *arguments):
        authority = pathlib.Path(support.ca_file()).read_text()
        return json.loads(lab_hosts.docker("exec", client, "python3", "-c", CLIENT, support.vip(), *map(str, arguments), authority))

    with lab_hosts.outsider() as greedy, lab_hosts.outsider() as modest:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            too_many, few = pool.submit(visit, greedy, 100, 300, 0), pool.submit(visit, modest, 0, 60, 0.4)
        assert too_many.result()["429"] >= 50
        assert few.result() == {"200": 60}
        assert visit(greedy, 0, 1, 0) == {"429": 1}
        address = lab_hosts.docker("exec", greedy, "hostname", "--ip-address").strip()
    logs = "".join(support.ssh(host, "docker logs edge-haproxy-1 2>&1") for host in support.group("edge"))
    assert re.findall(r'"banned": "([0-9.]+)"', logs) == [address]
