# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications behave behind the platform as they do under Compose, and a Compose file is imported."""

import base64
import contextlib
import http.client
import json
import re
import socket
import uuid

import ports
import pytest
import yaml_texts
from plays import write_files

from harness import app_images, lab_hosts, support
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

SHOP, BIN = f"mirror.{DOMAIN}", f"bin.{DOMAIN}"
WRITTEN, VARIABLES, ARGUMENTS = yaml_texts.entry(40, 60, "python mirror.py")
PASSWORD = "a pass:word é"
APPS = """
  bin:
    build: bin
    hosts: app
    port: 8080
    routes: [{host: "bin.{{ platform_domain }}"}]
  rpc:
    build: mirror
    hosts: app
    port: 8000
    protocol: grpc
    routes: [/grpc.health.v1.Health/]
    env: {GRPC: "1"}
  shop:
    build: mirror
    hosts: app
    port: 8000
    timeout_seconds: 3
    routes:
      - {host: "mirror.{{ platform_domain }}"}
      - {path: /shop, strip: true}
      - {path: /admin, login: true}
      - {host: "*.tenants.{{ platform_domain }}"}
      - {host: "www.{{ platform_domain }}", redirect: "{{ platform_domain }}"}
    logins: {ana: "a pass:word é"}
    tcp_ports: {2222: 7000}
    uses: {redis: {channels: none}, texts: {}}
    secrets: {QUEUE_URL: "${redis.url}"}
    env: {CONVERTER_URL: "${texts.url}"}
    files:
      /etc/shop/shop.ini: "queue = ${redis.url}, ${other_text}\\n"
      /usr/local/bin/hello: {content: "#!/bin/sh\\necho hello\\n", executable: true}
    volumes: {themes: /app/themes}
  texts:
    build: mirror
    hosts: app
    port: 8000
    ports: [7000]
    writable: [/var/lib/shop]
"""
COMPOSE = """\
services:
  books:
    build: mirror
    ports: ["80:8000"]
    environment:
      - DATABASE_URL=postgres://books:hush-db@db:5432/books
      - SECRET_KEY=${BOOKS_KEY:-hush-books}
    depends_on: [db]
  db:
    image: postgres:17
    environment: {POSTGRES_USER: books, POSTGRES_PASSWORD: hush-db}
"""


def prepare(notes):
    """This file is the last of its part, because `notes.edit` would not keep the spelling of the values."""
    notes.use_image("mirror", "mirror:1")
    notes.use_image("bin", "go-httpbin:2.18.3")
    apps = notes.project.inventory() / "group_vars/all/apps.yml"
    apps.write_text(apps.read_text() + APPS + WRITTEN)
    write_files(notes.directory, {"compose.yaml": COMPOSE})
    notes.corrente("import", "compose", "compose.yaml")


@pytest.fixture(scope="module")
def site(notes):
    return notes.site


@pytest.fixture(scope="module")
def public(notes):
    """Text that must have no secret."""
    return notes.deployment + (notes.project.inventory() / "group_vars/all/apps.yml").read_text()


def test_an_imported_service_has_its_secret_and_a_database_of_the_platform(site, public):
    variables = site.ask("/process", f"books.{DOMAIN}").json()["env"]
    assert variables["SECRET_KEY"] == "hush-books" and "hush" not in public
    assert re.fullmatch(r"postgres\w*://app_books:\w{40}@postgresql:5432/books", variables["DATABASE_URL"])


def test_every_value_arrives_as_it_was_written(site):
    asked = "import os, urllib.request as r; print(r.urlopen(os.environ['CONVERTER_URL'] + '/process').read().decode())"
    process = json.loads(site.python("shop", asked))
    assert {name: process["env"].get(name) for name in VARIABLES} == VARIABLES
    assert (process["arguments"], process["user"], process["home"]) == (ARGUMENTS, "app", "/tmp")


def test_references_are_filled_in_in_secrets_and_files(site, public):
    url = site.ask("/process", SHOP).json()["env"]["QUEUE_URL"]
    assert re.fullmatch(r"redis://app_shop:\w{40}@redis:6379/[1-9]\d+", url)
    assert site.run_in("shop", "cat", "/etc/shop/shop.ini") == (0, f"queue = {url}, ${{other_text}}")
    assert site.run_in("shop", "hello") == (0, "hello")
    assert url not in public + site.on_host(f"docker inspect {site.container_of('shop')}")


def test_an_application_is_confined_and_its_new_volume_has_the_files_of_the_image(site):
    assert site.run_in("shop", "head", "-n1", "/app/themes/current.css") == (0, "plain")
    assert site.run_in("shop", "touch", "/app/themes/new")[0] == 0 != site.run_in("shop", "touch", "/app/new")[0]
    assert re.search(r"CapEff:\s+0+\n.*NoNewPrivs:\s+1", site.run_in("shop", "cat", "/proc/1/status")[1], re.DOTALL)


def test_an_application_cannot_reach_the_keys_of_another(site):
    connect = "import os, redis; r = redis.Redis.from_url(os.environ['REDIS_URL']); "
    number = site.python("web", connect + "print(r.connection_pool.connection_kwargs['db'])")
    assert site.python("web", connect + "print(r.exists('notes'))") == "1"
    assert site.python("other", connect + "print(r.exists('notes'))") == "0"
    for words in (f"'SELECT', {number}", f"'MOVE', 'visits', {number}", "'FLUSHALL'"):
        code, shown = site.run_in("other", "python", "-c", connect + f"r.execute_command({words})")
        assert code != 0 and "no permissions" in shown, shown


def test_a_private_application_is_reached_by_its_caller_and_by_no_third_one(site):
    assert site.ask("/call", SHOP, "POST").json()["answer"]["path"].startswith("/convert")
    greeting = "import socket; print(socket.create_connection(('texts', 7000), 5).recv(5).decode())"
    assert site.python("shop", greeting) == "hello"
    url = site.ask("/process", SHOP).json()["env"]["CONVERTER_URL"]
    for program in (greeting, f"import urllib.request as r; r.urlopen('{url}', timeout=5)"):
        assert site.run_in("other", "python", "-c", program)[0] != 0


def test_routes_redirect_strip_and_take_wildcards(site):
    moved = site.ask("/a/b?c=d", f"www.{DOMAIN}")
    assert (moved.status, moved.headers["Location"]) == (308, f"https://{DOMAIN}/a/b?c=d")
    for public, inner in (("/shop", "/"), ("/shop/", "/"), ("/shop/a%2Fb//c?d=/shop", "/a%2Fb//c?d=/shop")):
        seen = site.ask(public).json()
        assert (seen["path"], seen["headers"]["x-forwarded-prefix"]) == (inner, "/shop")
    assert (
        site.ask("/shop/x", f"a.tenants.{DOMAIN}", headers={"X-Forwarded-Prefix": "/shop"}).json()["path"] == "/shop/x"
    )
    assert site.ask("/shop/.platform/ready").status == 404
    assert site.ask("/", f"acme.tenants.{DOMAIN}").json()["headers"]["host"] == f"acme.tenants.{DOMAIN}"


def test_a_route_with_a_login_needs_it(site):
    def login(password):
        return {"Authorization": "Basic " + base64.b64encode(f"ana:{password}".encode()).decode()}

    assert [site.ask("/admin/x", headers=headers).status for headers in ({}, login("wrong"))] == [401, 401]
    assert [site.ask(path).status for path in ("/%61dmin/x", "//admin/x")] == [401, 401]
    headers = site.ask("/admin/x", headers=login(PASSWORD)).json()["headers"]
    assert headers["x-forwarded-user"] == "ana" and "authorization" not in headers
    assert (
        "x-forwarded-user"
        not in site.ask("/", SHOP, headers={"X-Forwarded-User": "ana", "X_Forwarded_User": "ana"}).json()["headers"]
    )


def test_a_slow_request_runs_once_on_the_only_member_and_a_browser_gets_a_page(site):
    mark = uuid.uuid4().hex
    answer = site.ask(f"/?sleep=4&mark={mark}", SHOP, headers={"Accept": "text/html"})
    assert (answer.status, answer.headers.get_content_type()) == (504, "text/html") and answer.headers[
        "X-Request-ID"
    ].encode() in answer.body
    assert site.ask("/process", SHOP).json()["seen"].count(mark) == 1


@pytest.fixture(scope="module")
def container():
    """The port of the application bin, run by Docker alone."""
    (port,) = ports.free_ports(1)
    made = lab_hosts.docker(
        "run", "--detach", "--network=host", app_images.build("go-httpbin:2.18.3"), "-host=127.0.0.1", f"-port={port}"
    ).strip()
    try:
        support.wait_for("its port", lambda: socket.create_connection(("127.0.0.1", port), 1).close() is None, 30)
        yield port
    finally:
        lab_hosts.docker("rm", "--force", "--volumes", made)


COOKIES = "; ".join(f"c{number}={'x' * 3400}" for number in range(8))
REQUESTS = [
    *(
        (method, "/anything", b"a=1", {"Content-Type": "text/plain"})
        for method in ("GET", "POST", "PUT", "PATCH", "DELETE", "PROPFIND", "QUERY")
    ),
    *(
        ("GET", path, None, {})
        for path in (
            "/anything/a%2Fb",
            "/anything/%C3%A9;v=1",
            "/anything/a%20b?x=1&x=2&y=%26+",
            "/anything?q=" + "a" * 12000,
        )
    ),
    *(
        ("GET", f"/status/{status}", None, {})
        for status in (204, 301, 304, 401, 403, 404, 413, 418, 425, 429, 500, 502, 503, 504)
    ),
    ("GET", "/missing.js", None, {}),
    ("HEAD", "/html", None, {}),
    ("OPTIONS", "/anything", None, {"Origin": "https://example.org", "Access-Control-Request-Method": "PUT"}),
    ("GET", "/anything", None, {"Cookie": COOKIES}),
    (
        "GET",
        "/anything",
        None,
        {"Api_Key": "1", "Authorization": "Bearer " + "t" * 9000, **{f"X-H{number}": "1" for number in range(150)}},
    ),
    ("GET", "/response-headers?" + "&".join(f"Set-Cookie=c{number}%3D{'x' * 3400}" for number in range(3)), None, {}),
    ("POST", "/anything", bytes(range(256)) * 2000, {"Content-Type": "application/octet-stream"}),
    ("GET", "/range/1000", None, {"Range": "bytes=10-19"}),
    ("GET", "/etag/abc", None, {"If-None-Match": '"abc"'}),
    ("GET", "/redirect-to?url=%2Fanything", None, {}),
    ("GET", "/stream-bytes/5000?seed=1", None, {}),
]
# docs/reference/http.md lists these.
ADDED_TO_REQUESTS = {"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Request-Id", "Connection"}
SET_IN_ANSWERS = {
    "date",
    "server",
    "connection",
    "strict-transport-security",
    "x-request-id",
    "vary",
    "content-length",
    "transfer-encoding",
}


def comparable(status, headers, body):
    if body.startswith(b'{\n  "args"'):
        body = json.loads(body)
        body.update(
            origin="",
            url=body["url"].partition("://")[2],
            headers={name: each for name, each in body["headers"].items() if name not in ADDED_TO_REQUESTS},
        )
    return (
        status,
        sorted((name.lower(), value) for name, value in headers.items() if name.lower() not in SET_IN_ANSWERS),
        body,
    )


@pytest.mark.parametrize(
    ("method", "path", "body", "headers"), REQUESTS, ids=[f"{each[0]} {each[1][:30]}" for each in REQUESTS]
)
def test_the_edge_changes_only_what_the_reference_lists(site, container, method, path, body, headers):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", container, timeout=30)) as connection:
        connection.request(method, path, body, {"Host": BIN, "User-Agent": "test", **headers})
        direct = connection.getresponse()
        expected = comparable(direct.status, direct.headers, direct.read())
    answer = site.ask(path, BIN, method, body, headers)
    assert comparable(answer.status, answer.headers, answer.body) == expected


def test_tcp_and_grpc_pass_the_edge(site):
    with socket.create_connection((site.address, 2222), 20) as connection, connection.makefile("rwb", 0) as stream:
        assert stream.readline() == b"hello\n"
        stream.write(b"\x00any bytes\n")
        assert stream.readline() == b"\x00any bytes\n"
    program = f"""
import grpc
from grpc_health.v1 import health_pb2 as m, health_pb2_grpc as s
trust = grpc.ssl_channel_credentials(open('/ca.crt', 'rb').read())
channel = grpc.secure_channel('{site.address}:443', trust, [('grpc.ssl_target_name_override', '{DOMAIN}')])
health = s.HealthStub(channel)
print(health.Check(m.HealthCheckRequest(), timeout=20).status)
print(next(health.Watch(m.HealthCheckRequest(), timeout=20)).status)
try:
    health.Check(m.HealthCheckRequest(service='absent'), timeout=20)
except grpc.RpcError as error:
    print(error.code().name)
"""
    options = ["--rm", "--network=host", f"--volume={site.project.ca_file()}:/ca.crt:ro"]
    assert app_images.run("docker", "run", *options, app_images.build("mirror:1"), "python", "-c", program).split() == [
        "1",
        "1",
        "NOT_FOUND",
    ]
