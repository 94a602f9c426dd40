# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications behave behind the platform as they do under Compose. A project from `init` on three hosts, as MinIO needs them.

The tests build on each other, in the order of this file. With E2E_KEEP=1 the hosts and the project stay.
"""

from __future__ import annotations

import base64
import concurrent.futures
import contextlib
import http.client
import json
import re
import socket
import subprocess
import time
import urllib.parse
import uuid

import ports
import pytest
import yaml_texts
from playwright.sync_api import sync_playwright

from harness import app_images, lab_hosts, support, user_project, visitors
from harness.app_site import Site
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

HOSTS = {"apps1": 71, "apps2": 72, "apps3": 73}
VIP = "198.18.0.103"
SPA, BIN, FILES = (f"{name}.{DOMAIN}" for name in ("spa", "bin", "files"))
WRITTEN, VARIABLES, ARGUMENTS = yaml_texts.entry(40, 60, "python mirror.py")
PASSWORD = "a pass:word é"
# The group ops has one host, and app has two.
APPS = """
platform_apps:
  shop:
    image: "{{ platform_images.mirror }}"
    hosts: ops
    port: 8000
    timeout_seconds: 5
    routes:
      - /
      - {path: /shop, strip: true}
      - {path: /admin, login: true}
      - {host: "*.tenants.{{ platform_domain }}"}
      - {host: "www.{{ platform_domain }}", redirect: "{{ platform_domain }}"}
    logins: {ana: "a pass:word é"}
    tcp_ports: {2222: 7000}
    uses:
      redis: {}
      s3: {public_host: "files.{{ platform_domain }}"}
    env:
      CONVERTER_URL: ${converter.url}
      S3: ${s3.public_endpoint} ${s3.access_key} ${s3.secret_key} ${s3.region}
    secrets: {QUEUE_URL: "${redis.url}"}
    files:
      /etc/shop/shop.ini: "queue = ${redis.url}, ${other}\\n"
      /usr/local/bin/hello: {content: "#!/bin/sh\\necho hello\\n", executable: true}
    volumes: {themes: /app/themes, uploads: /srv/uploads}
  converter:
    image: "{{ platform_images.mirror }}"
    hosts: app
    port: 8000
    ports: [7000]
    writable: [/var/lib/shop]
    env: {RELEASE: "{{ converter_release | default('1') }}"}
  alpha:
    image: "{{ platform_images.mirror }}"
    hosts: ops
    command: celery worker --concurrency 1 --loglevel INFO
    uses: {redis: {database: alpha}}
    env: {CELERY_BROKER_URL: "${redis.url}"}
    volumes: {uploads: {path: /srv/uploads, from: shop}}
  beta:
    image: "{{ platform_images.mirror }}"
    hosts: ops
    command: celery worker --concurrency 1 --loglevel INFO
    uses: {redis: {database: beta}}
    env: {CELERY_BROKER_URL: "redis://${redis.username}:${redis.password}@${redis.host}"}
  spa:
    image: "{{ platform_images.spa }}"
    hosts: app
    port: 8080
    routes: [{host: "spa.{{ platform_domain }}"}]
  bin:
    image: "{{ platform_images.bin }}"
    hosts: ops
    port: 8080
    routes: [{host: "bin.{{ platform_domain }}"}]
  rpc:
    image: "{{ platform_images.mirror }}"
    hosts: ops
    port: 8000
    protocol: grpc
    routes: [/grpc.health.v1.Health/]
    env: {GRPC: "1"}
  texts:
    image: "{{ platform_images.mirror }}"
    hosts: app
    port: 8000
    routes: [/texts/]
    sticky: true
    writable: [/var/lib/shop]
"""


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


def leave_out(hosts):
    """What these tests do not need."""
    groups = hosts["all"]["children"]
    groups["app"]["hosts"].pop("node3", None)
    for group in ("prometheus", "backup"):
        groups.pop(group, None)


@pytest.fixture(scope="module")
def site():
    with user_project.project("behaviour", 3, names=HOSTS, resumable=True) as project:
        made = Site(project, HOSTS, VIP)
        made.init("mirror:1", app="mirror", port=8000, services=["redis", "minio"], vip=VIP)
        project.edit("hosts.yml", leave_out)
        project.edit("group_vars/all/main.yml", lambda variables: variables.pop("platform_observability", None))
        made.write(apps=APPS + WRITTEN, ipv6={"edge_ipv6": True})
        made.use_images(spa="spa:1", bin="go-httpbin:2.18.3")
        made.first_run = project.play().text
        yield made


def test_every_value_arrives_as_it_was_written(site):
    process = site.ask("/texts/process").json()
    assert {name: process["env"].get(name) for name in VARIABLES} == VARIABLES
    assert process["arguments"] == ARGUMENTS


def test_the_process_has_a_user_name_and_a_home(site):
    process = site.ask("/process").json()
    assert (process["user"], process["home"]) == ("app", "/tmp")


def test_references_are_filled_in_in_secrets_and_files(site):
    url = site.ask("/process").json()["env"]["QUEUE_URL"]
    assert re.fullmatch(r"redis://app_shop:\w{40}@redis:6379/[1-9]\d+", url)
    assert site.run_in("shop", "cat", "/etc/shop/shop.ini") == (0, f"queue = {url}, ${{other}}")
    assert site.run_in("shop", "hello") == (0, "hello")
    assert url not in site.first_run + site.on_host(f"docker inspect {site.container_of('shop')}")
    assert site.on_host("su -s /bin/sh nobody -c 'cat /srv/platform/shop/current/secrets/mounted/*' 2>&1 || true").count("redis://") == 0


def test_a_new_volume_has_the_files_of_the_image_and_a_worker_shares_one(site):
    assert site.run_in("shop", "sh", "-c", "echo more >> /app/themes/default.css && head -n 1 /app/themes/current.css") == (0, "plain")
    assert site.run_in("shop", "sh", "-c", "echo photo > /srv/uploads/a")[0] == 0
    assert site.run_in("alpha", "cat", "/srv/uploads/a") == (0, "photo")


def test_the_volume_of_an_image_is_kept_and_the_plan_names_one_that_is_taken_away(site):
    mark = uuid.uuid4().hex
    assert site.run_in("shop", "sh", "-c", f"echo {mark} > /var/lib/shop/kept")[0] == 0
    before = site.container_of("shop")
    site.write(apps=APPS.replace("themes: /app/themes, ", "") + WRITTEN)
    run = site.project.play("playbooks/rolling_update.yml", "-e", "tier=shop", "-e", "leave_data=shop")
    assert "loses the volume data/themes" in run.text and site.container_of("shop") != before
    assert site.run_in("shop", "cat", "/var/lib/shop/kept") == (0, mark)
    assert site.on_host("docker volume ls --quiet") == ""


def test_two_celery_applications_with_default_queues_keep_their_jobs(site):
    """beta names no database in its URL."""
    send = "from celery import Celery; app = Celery(); print(*(app.send_task('celery.accumulate', [n]).id for n in range(20)))"
    sent = {name: set(site.python(name, send).split()[-20:]) for name in ("alpha", "beta")}

    def done(name):
        return set(re.findall(r"\[([0-9a-f-]{36})\] succeeded", site.on_host(f"docker logs {site.container_of(name)} 2>&1")))

    support.wait_for("all jobs are done", lambda: sent["alpha"] | sent["beta"] <= done("alpha") | done("beta"), 60, 1)
    assert sent["alpha"] <= done("alpha") - done("beta") and sent["beta"] <= done("beta") - done("alpha")


def test_an_application_cannot_reach_the_keys_of_another(site):
    connect = "import os, redis; r = redis.Redis.from_url(os.environ['CELERY_BROKER_URL']); "
    number = site.python("alpha", connect + "r.set('secret', 1); print(r.connection_pool.connection_kwargs['db'])")
    assert site.python("beta", connect + "r.set('own', 1); print(r.get('secret'), r.keys('sec*'))") == "None []"
    script = f"'EVAL', 'redis.call(\\'select\\', {number})', 0"
    for words in (f"'SELECT', {number}", "'SELECT', 0", f"'MOVE', 'own', {number}", f"'COPY', 'own', 'secret', 'DB', {number}", "'FLUSHALL'", script):
        code, shown = site.run_in("beta", "python", "-c", connect + f"r.execute_command({words})")
        assert code != 0 and re.search("no permissions|ACL failure|can't run", shown), shown


def test_an_internal_application_is_called_through_its_upgrade_and_by_no_third_one(site):
    release = uuid.uuid4().hex
    with visitors.traffic(lambda _number: site.visit("/call", method="POST"), rate=8) as traffic:
        site.project.play("playbooks/rolling_update.yml", "-e", "tier=converter", "-e", f"converter_release={release}")
    traffic.assert_none_failed("calls of an internal application during its upgrade")
    answers = [json.loads(body)["answer"] for _number, body in sorted(traffic.answers.items())]
    assert answers[0]["release"] != answers[-1]["release"] == release and len({answer["container"] for answer in answers}) == 4
    assert not any(name.lower().startswith("x-platform") for name in answers[-1]["headers"])

    url = site.ask("/process").json()["env"]["CONVERTER_URL"]
    assert site.run_in("beta", "python", "-c", f"import urllib.request as r; r.urlopen('{url}', timeout=5)")[0] != 0
    direct = """
import http.client, ssl
for address in {addresses}:
    for port in ({port}, {port} + 1):
        try:
            connection = http.client.HTTPSConnection(address, port, timeout=5, context=ssl._create_unverified_context())
            connection.request('GET', '/convert')
            print(connection.getresponse().status)
        except OSError:
            pass
"""
    assert set(site.python("beta", direct.format(addresses=site.project.addresses, port=urllib.parse.urlsplit(url).port)).split()) == {"403"}
    with pytest.raises(TimeoutError):
        socket.create_connection((site.project.addresses[0], urllib.parse.urlsplit(url).port), 3)


def test_private_tcp_reaches_the_members_on_both_hosts(site):
    program = """
import socket, urllib.request
streams = [socket.create_connection(('converter', 7000), 20) for _ in range(8)]
print(b''.join(stream.recv(5) for stream in streams).decode(), urllib.request.urlopen('http://converter:8000').status)
"""
    assert site.python("shop", program) == f"{'hello' * 8} 200"
    proxy = "docker ps -q -f label=novacorrente.app=converter -f label=com.docker.compose.service=proxy"
    for host in (0, 1):
        table = site.on_host(f"echo show stat | docker exec -i $({proxy}) /.platform/busybox nc 127.0.0.1 8406", host)
        (row,) = [line.split(",") for line in table.splitlines() if line.startswith("tcp-7000,BACKEND")]
        # The number of all its connections.
        assert int(row[7]) > 0


def test_routes_redirect_strip_and_take_wildcards(site):
    moved = site.ask("/a/b?c=d", f"www.{DOMAIN}")
    assert (moved.status, moved.headers["Location"]) == (308, f"https://{DOMAIN}/a/b?c=d")
    for public, inner in (("/shop", "/"), ("/shop/", "/"), ("/shop/a%2Fb//c?d=/shop", "/a%2Fb//c?d=/shop")):
        seen = site.ask(public).json()
        assert (seen["path"], seen["headers"]["x-forwarded-prefix"]) == (inner, "/shop")
    assert site.ask("/shop/x", f"a.tenants.{DOMAIN}", headers={"X-Forwarded-Prefix": "/shop"}).json()["path"] == "/shop/x"
    assert site.ask("/shop/.platform/ready").status == 404
    assert site.ask("/", f"acme.tenants.{DOMAIN}").json()["headers"]["host"] == f"acme.tenants.{DOMAIN}"


def test_a_route_with_a_login_needs_it(site):
    def login(password):
        return {"Authorization": "Basic " + base64.b64encode(f"ana:{password}".encode()).decode()}

    assert [site.ask("/admin/x", headers=headers).status for headers in ({}, login("wrong"))] == [401, 401]
    assert [site.ask(path).status for path in ("/ADMIN/x", "/admin;x/y", "/%61dmin/x", "//admin/x")] == [404, 404, 401, 401]
    headers = site.ask("/admin/x", headers=login(PASSWORD)).json()["headers"]
    assert headers["x-forwarded-user"] == "ana" and "authorization" not in headers
    assert "x-forwarded-user" not in site.ask("/", headers={"X-Forwarded-User": "ana", "X_Forwarded_User": "ana"}).json()["headers"]


def test_a_session_stays_on_one_member(site):
    cookies = [site.ask("/texts/").headers["Set-Cookie"].partition(";")[0] for _visitor in range(16)]
    members = [{site.ask("/texts/", headers={"Cookie": cookie}).json()["container"] for _request in range(5)} for cookie in cookies]
    assert {len(each) for each in members} == {1} and len(set().union(*members)) == 2


def test_a_slow_request_runs_once_on_the_only_member_and_a_browser_gets_a_page(site):
    mark = uuid.uuid4().hex
    answer = site.ask(f"/?sleep=7&mark={mark}", headers={"Accept": "text/html"})
    assert (answer.status, answer.headers.get_content_type()) == (504, "text/html") and answer.headers["X-Request-ID"].encode() in answer.body
    assert site.ask("/process").json()["seen"].count(mark) == 1


def test_reads_reuse_connections_and_none_fails_on_one_that_the_application_is_closing(site):
    def ask(number):
        answer = site.ask("/?closing=1" if number % 2 else "/", method="GET" if number % 5 else "POST").json()
        time.sleep(0.1)
        return answer["request_of_connection"]

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        numbers = list(pool.map(ask, range(200)))
    assert max(numbers) > 1 and set(numbers[::5]) == {1}


def test_a_quiet_stream_and_paused_clients_are_not_cut(site):
    def upload():
        with contextlib.closing(site.connect(BIN)) as connection:
            connection.request("PUT", "/anything", b"first ", {"Content-Length": "10", "Content-Type": "text/plain"})
            time.sleep(70)
            connection.send(b"last")
            return json.load(connection.getresponse())["data"]

    with concurrent.futures.ThreadPoolExecutor() as pool:
        uploaded = pool.submit(upload)
        assert site.ask("/stream?pause=70").body == b"data: first\n\ndata: last\n\n"
        assert uploaded.result() == "first last"


@pytest.fixture(scope="module")
def container():
    """The port of the application bin, run by Docker alone."""
    (port,) = ports.free_ports(1)
    made = lab_hosts.docker("run", "--detach", "--network=host", app_images.build("go-httpbin:2.18.3"), "-host=127.0.0.1", f"-port={port}").strip()
    time.sleep(2)
    yield port
    lab_hosts.docker("rm", "--force", made)


COOKIES = "; ".join(f"c{number}={'x' * 3400}" for number in range(8))
REQUESTS = [
    *((method, "/anything", b"a=1", {"Content-Type": "text/plain"}) for method in ("GET", "POST", "PUT", "PATCH", "DELETE", "PROPFIND", "QUERY")),
    *(("GET", path, None, {}) for path in ("/anything/a%2Fb", "/anything/%C3%A9;v=1", "/anything/a%20b?x=1&x=2&y=%26+", "/anything?q=" + "a" * 12000)),
    *(("GET", f"/status/{status}", None, {}) for status in (204, 301, 304, 401, 403, 404, 413, 418, 425, 429, 500, 502, 503, 504)),
    ("GET", "/missing.js", None, {}),
    ("HEAD", "/html", None, {}),
    ("OPTIONS", "/anything", None, {"Origin": "https://example.org", "Access-Control-Request-Method": "PUT"}),
    ("GET", "/anything", None, {"Cookie": COOKIES}),
    ("GET", "/anything", None, {"Api_Key": "1", "Authorization": "Bearer " + "t" * 9000, **{f"X-H{number}": "1" for number in range(150)}}),
    ("GET", "/response-headers?" + "&".join(f"Set-Cookie=c{number}%3D{'x' * 3400}" for number in range(3)), None, {}),
    ("POST", "/anything", bytes(range(256)) * 2000, {"Content-Type": "application/octet-stream"}),
    ("GET", "/range/1000", None, {"Range": "bytes=10-19"}),
    ("GET", "/etag/abc", None, {"If-None-Match": '"abc"'}),
    ("GET", "/redirect-to?url=%2Fanything", None, {}),
    ("GET", "/stream-bytes/5000?seed=1", None, {}),
]
# docs/reference/http.md lists these.
ADDED_TO_REQUESTS = {"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Request-Id", "Connection"}
SET_IN_ANSWERS = {"date", "server", "connection", "strict-transport-security", "x-request-id", "vary", "content-length", "transfer-encoding"}


def comparable(status, headers, body):
    if body.startswith(b'{\n  "args"'):
        body = json.loads(body)
        body.update(
            origin="", url=body["url"].partition("://")[2], headers={name: each for name, each in body["headers"].items() if name not in ADDED_TO_REQUESTS}
        )
    return status, sorted((name.lower(), value) for name, value in headers.items() if name.lower() not in SET_IN_ANSWERS), body


@pytest.mark.parametrize(("method", "path", "body", "headers"), REQUESTS, ids=[f"{each[0]} {each[1][:30]}" for each in REQUESTS])
def test_the_edge_changes_only_what_the_reference_lists(site, container, method, path, body, headers):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", container, timeout=30)) as connection:
        connection.request(method, path, body, {"Host": BIN, "User-Agent": "test", **headers})
        direct = connection.getresponse()
        expected = comparable(direct.status, direct.headers, direct.read())
    answer = site.ask(path, BIN, method, body, headers)
    assert comparable(answer.status, answer.headers, answer.body) == expected


def test_tcp_and_grpc_pass_the_edge(site):
    with socket.create_connection((VIP, 2222), 20) as connection, connection.makefile("rwb", 0) as stream:
        assert stream.readline() == b"hello\n"
        stream.write(b"\x00any bytes\n")
        assert stream.readline() == b"\x00any bytes\n"
    program = f"""
import grpc
from grpc_health.v1 import health_pb2 as m, health_pb2_grpc as s
channel = grpc.secure_channel('{VIP}:443', grpc.ssl_channel_credentials(open('/ca.crt', 'rb').read()), [('grpc.ssl_target_name_override', '{DOMAIN}')])
health = s.HealthStub(channel)
print(health.Check(m.HealthCheckRequest(), timeout=20).status, next(health.Watch(m.HealthCheckRequest(), timeout=20)).status)
try:
    health.Check(m.HealthCheckRequest(service='absent'), timeout=20)
except grpc.RpcError as error:
    print(error.code().name)
"""
    options = ["--rm", "--network=host", f"--volume={site.project.ca_file()}:/ca.crt:ro"]
    assert app_images.run("docker", "run", *options, app_images.build("mirror:1"), "python", "-c", program).split() == ["1", "1", "NOT_FOUND"]


def test_a_client_comes_by_ipv6_and_the_application_sees_its_address(site):
    """The last host is the client, on a network that only the two have."""
    for number in (0, 2):
        site.on_host(f"sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0; ip address replace fd00:40::{number + 1}/64 dev eth0 nodad", number)
    seen = site.on_host(f"curl --silent --show-error --insecure --max-time 20 --noproxy '*' --resolve '{DOMAIN}:443:[fd00:40::1]' https://{DOMAIN}/")
    assert json.loads(seen)["headers"]["x-forwarded-for"] == "fd00:40::3"


@contextlib.contextmanager
def browser():
    with sync_playwright() as playwright:
        rules = f"--host-resolver-rules=MAP *{DOMAIN} {VIP}, MAP * ~NOTFOUND"
        made = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=["--no-sandbox", "--no-proxy-server", "--ignore-certificate-errors", rules])
        yield made
        made.close()


def test_a_browser_loads_150_files_on_one_connection_and_uses_presigned_urls(site):
    sign = """
import os, minio
endpoint, key, secret, region = os.environ['S3'].split()
client = minio.Minio(endpoint, key, secret, region=region)
print(client.presigned_put_object('shop', 'a b/é.txt'), client.presigned_get_object('shop', 'a b/é.txt'))
"""
    put, get = site.python("shop", sign).split()
    with browser() as chromium:
        page = chromium.new_page()
        page.goto(f"https://{DOMAIN}/")
        many = "Promise.all([...Array(150).keys()].map(n => fetch(`/file${n}?sleep=1`).then(answer => answer.status)))"
        assert page.evaluate(many) == [200] * 150
        both = "async ([put, get]) => [(await fetch(put, {method: 'PUT', body: 'x'.repeat(3e6)})).status, (await (await fetch(get)).text()).length]"
        assert page.evaluate(both, [put, get]) == [200, 3000000]
    assert [site.ask(path, FILES).status for path in ("/shop/a%20b/%C3%A9.txt", "/minio/health/live")] == [403, 404]


def browse_during(site, chromium, log, *words):
    """Loads the page again and again. Tabs that stay open load a part of theirs each time. Returns the versions seen, and the output."""
    machine, path = site.project.machine, support.OUTPUT / f"behaviour-{log}.log"
    failed, versions, loads = [], [], 0
    context = chromium.new_context()
    # Turns the cache off.
    context.route("**/never", lambda route: route.continue_())
    context.on("response", lambda answer: failed.append(f"{answer.status} {answer.url}") if answer.status != 200 else None)
    context.on("requestfailed", lambda request: failed.append(f"{request.failure} {request.url}"))

    def load(page):
        page.goto(f"https://{SPA}/orders/7")
        # Chromium also fails requests, with ERR_NETWORK_CHANGED, if another test adds hosts to this machine.
        assert failed == []
        versions.append(page.evaluate("window.version"))
        return page

    def use(page, part):
        assert page.evaluate(f"window.part({part})") == f"part {part} of {page.evaluate('window.version')}"

    first, page = load(context.new_page()), context.new_page()
    with path.open("w") as out:
        command = ["ansible-playbook", *words, "-i", "inventories/prod"]
        process = subprocess.Popen(
            command, cwd=machine.project, env=machine.variables(), stdin=subprocess.DEVNULL, stdout=out, stderr=out, start_new_session=True
        )
    try:
        while process.poll() is None:
            use(load(page), loads % 8)
            loads += 1
            page.wait_for_timeout(700)
    finally:
        if process.poll() is None:
            support.kill(process)
    assert process.returncode == 0 and "No such container" not in path.read_text(), path.read_text()[-3000:]
    # No member runs this tab's release any more.
    for part in range(8):
        use(first, part)
    load(page)
    print(f"{log}: {len(failed)} failed requests in {loads} page loads")
    assert failed == []
    return versions, path.read_text()


def test_a_single_page_application_is_used_throughout_a_rollout_and_a_rollback(site):
    site.use_images(spa="spa:2")
    with browser() as chromium:
        versions, _shown = browse_during(site, chromium, "rollout", "site.yml")
        assert (versions[0], versions[-1]) == ("1", "2") and "21" in "".join(versions), "both releases have served at one time"
        versions, _shown = browse_during(site, chromium, "rollback", "playbooks/rollback.yml", "-e", "rollback_tier=spa")
        assert (versions[0], versions[-1]) == ("2", "1")
