# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxy of previews and a preview's router, with real nginx. Only paths and the port are replaced."""

import base64
import contextlib
import http.client
import http.server
import json
import os
import pathlib
import re
import shutil
import socket
import socketserver
import ssl
import subprocess
import tempfile
import threading
import time
import unittest.mock

import pytest
from authority import Authority
from downloads import from_conda
from new_projects import new_project
from owner_system import System, described
from plays import write_files
from playwright.sync_api import sync_playwright

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies.inventory import Original
from ansible_collections.novacorrente.platform.programs.copies import gateway
from ansible_collections.novacorrente.platform.programs.copies import recipe as on_host

pytestmark = pytest.mark.servers

API, PAGES, PASSWORD = "cart.preview.test", "cart--frontend.preview.test", "a password for previews"
THROUGH = "/.preview/to/cart"
BUNDLE = 'base="https://api.example.org";other="https://api.example.org.br/";home=`https://app.example.org/a`'
ENTRY = {"image": f"example.org/a:1@sha256:{'a' * 64}", "hosts": "app", "port": 80}
STRIPPED = {"host": "app.example.org", "path": "/v2/", "strip": True}
SETTINGS = {
    "platform_domain": "example.org",
    "platform_app_secret": "s" * 32,
    "platform_preview_domain": "preview.test",
    "platform_preview_logins": {"team": PASSWORD, "Team": "another long password"},
    "platform_apps": {
        "backend": {**ENTRY, "routes": [{"host": "api.example.org"}, STRIPPED]},
        "frontend": {**ENTRY, "routes": [{"host": "app.example.org"}]},
    },
}


class Application(http.server.BaseHTTPRequestHandler):
    """Says what it got. The headers X-Location and X-Cookie come back as Location and Set-Cookie."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        got = {"socket": pathlib.Path(self.server.server_address).name, "path": self.path, "body": body}
        is_script = self.path.endswith(".js")
        self.send_response(302 if "X-Location" in self.headers else 200)
        self.send_header("Content-Type", "text/javascript" if is_script else "text/plain")
        for given, name in (("X-Location", "Location"), ("X-Cookie", "Set-Cookie")):
            if given in self.headers:
                self.send_header(name, self.headers[given])
        self.end_headers()
        self.wfile.write((BUNDLE if is_script else json.dumps({**got, **dict(self.headers)})).encode())

    do_POST = do_GET

    def log_message(self, *_words):
        pass


@contextlib.contextmanager
def nginx(folder, name, text, ready):
    text = re.sub(r"(?<=[ :])/(tmp|live|previews|sockets)/", rf"{folder}/\1/", text)
    text = text.replace("nginx.pid", f"{name}.pid")
    # Only root changes the workers' user, by default to one that cannot open the sockets.
    write_files(folder, {f"{name}.conf": "user root;\n" * (os.geteuid() == 0) + text})
    words = [from_conda("nginx=1.31.1") / "nginx", "-e", "stderr", "-c", folder / f"{name}.conf"]
    with subprocess.Popen(words) as process:
        try:
            while not (folder / ready).exists():
                assert process.poll() is None
                time.sleep(0.05)
            yield
        finally:
            process.terminate()


@pytest.fixture(scope="module")
def system(tmp_path_factory):
    path = new_project(tmp_path_factory.mktemp("project"))
    write_files(path, {"group_vars/all/zz.yml": SETTINGS})
    return System(path)


@pytest.fixture(scope="module")
def recipe(system):
    run = ("node1", system.hostvars, system.loader, system.on("node1")[1])
    backend, frontend = (Original(name, *run) for name in SETTINGS["platform_apps"])
    with unittest.mock.patch.object(image, "resolve", described):
        return on_host.read(json.loads(json.dumps(backend.preview(API, [frontend], {"frontend": "example.org/b:2"}))))


@pytest.fixture(scope="module")
def port(system, recipe):
    with contextlib.ExitStack() as stack, socket.create_server(("127.0.0.1", 0)) as free:
        # The path of a socket has at most 107 bytes.
        folder, port = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory())), free.getsockname()[1]
        free.close()
        for name in ("tmp", "previews", "sockets"):
            (folder / name).mkdir()
        for name in (gateway.NEW, *gateway.frontends_of(recipe)):
            server = socketserver.ThreadingUnixStreamServer(str(folder / "sockets" / name), Application)
            threading.Thread(target=stack.enter_context(server).serve_forever, daemon=True).start()
            stack.callback(server.shutdown)
        leaf = Authority(folder).leaf(API)
        files = {"live/tls/private/tls.pem": leaf.certificate.read_text() + leaf.key.read_text()}
        for name in ("logins", "cookies.conf"):
            files[f"live/private/{name}"] = system.render("preview_proxy", f"../live/private/{name}")
        write_files(folder, files)
        stack.enter_context(nginx(folder, "router", recipe.router["configuration"], "sockets/router"))
        (folder / "previews/preview-cart.sock").hardlink_to(folder / "sockets/router")
        (folder / "previews/preview-alone.sock").hardlink_to(folder / "sockets" / gateway.NEW)
        proxy = system.render("preview_proxy", "config/nginx.conf")
        proxy = re.sub(r"listen \S+ ssl", f"listen 127.0.0.1:{port} ssl", proxy)
        stack.enter_context(nginx(folder, "proxy", proxy, "tmp/health"))
        yield port


@pytest.fixture
def visit(port):
    def ask(host, path="/", body=None, **headers):
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=10)) as client:
            sent = {name.replace("_", "-"): value for name, value in headers.items()}
            client.request("POST" if body else "GET", path, body, {"Host": host, **sent})
            answer = client.getresponse()
            answer.text = answer.read().decode()
        return answer

    return ask


def basic(password=PASSWORD):
    return "Basic " + base64.b64encode(f"team:{password}".encode()).decode()


@pytest.fixture
def cookie(visit):
    return visit(PAGES, "/.preview/login/", Authorization=basic()).headers["Set-Cookie"].partition(";")[0]


def test_the_recipe_has_the_frontend_with_its_own_image_and_host_name(recipe):
    (frontend,) = recipe.frontends
    assert (frontend.app, frontend.host, recipe.host) == ("frontend", PAGES, API) and "/b" in frontend.image
    assert "/nginx@" in recipe.router["image"]


def test_a_browser_logs_in_and_returns_to_its_page(visit):
    first = visit(PAGES, "/items?a=%2F&b=1", Accept="text/html,*/*")
    assert (first.status, first.headers["Location"]) == (302, f"https://{PAGES}/.preview/login/items?a=%2F&b=1")
    path = "/.preview/login/items?a=%2F&b=1"
    assert visit(PAGES, path, Accept="text/html").headers["WWW-Authenticate"] == 'Basic realm="Previews"'
    done = visit(PAGES, path, Authorization=basic())
    assert done.headers["Location"] == f"https://{PAGES}/items?a=%2F&b=1"
    assert done.headers["Set-Cookie"].endswith("; Path=/; Secure; HttpOnly; SameSite=Lax")
    away = visit(PAGES, "/.preview/login//other.test", Authorization=basic())
    assert away.headers["Location"].startswith(f"https://{PAGES}/")


@pytest.mark.parametrize("path", ["/", "/.preview/login/", f"{THROUGH}/users"])
def test_nothing_passes_without_the_login(visit, path):
    wrong = [{"Authorization": each} for each in ("Bearer abc", basic("wrong"))]
    wrong += [{"Cookie": f"__Host-platform_preview={each}"} for each in ("", "0" * 40, "team")]
    for headers in [{}, *wrong]:
        answer = visit(PAGES, path, **headers)
        assert (answer.status, answer.headers["Set-Cookie"]) == (401, None)


@pytest.mark.parametrize("host", [API, "alone.preview.test"])
@pytest.mark.parametrize("authorization", ["Bearer abc", "Basic YW5hOm93bg=="])
def test_with_the_cookie_the_application_gets_its_own_header(visit, cookie, host, authorization):
    got = json.loads(visit(host, Cookie=f"a=1; {cookie}; b=2", Authorization=authorization).text)
    assert (got["Authorization"], got["Cookie"], got["X-Forwarded-User"]) == (authorization, "a=1; b=2", "team")
    assert "Cookie" not in json.loads(visit(host, Cookie=cookie).text)


def test_a_password_alone_still_works_and_stays_with_the_proxy(visit):
    got = json.loads(visit(API, Authorization=basic(), Accept="text/html").text)
    assert (got["socket"], got["X-Forwarded-User"]) == ("new", "team") and "Authorization" not in got
    assert visit("gone.preview.test", Authorization=basic()).status == 404


def test_the_frontend_calls_the_previews_backend_at_its_own_host_name(visit, cookie):
    script = visit(PAGES, "/assets/index.js", Cookie=cookie, Accept_Encoding="gzip").text
    assert script == f'base="https://{PAGES}{THROUGH}";other="https://api.example.org.br/";home=`https://{PAGES}/a`'
    headers = {"Cookie": cookie, "Authorization": "Bearer abc", "Origin": f"https://{PAGES}", "Accept_Encoding": "gzip"}
    got = json.loads(visit(PAGES, f"{THROUGH}/api/a%2Fb?c=%20", "form=1", **headers).text)
    expected = {"socket": "new", "path": "/api/a%2Fb?c=%20", "body": "form=1", "Authorization": "Bearer abc"}
    assert got.items() >= {**expected, "Host": API, "Origin": f"https://{API}"}.items() and "Accept-Encoding" not in got


@pytest.mark.parametrize(
    ("host", "path", "expected"),
    [
        (PAGES, "/v2x", ("frontend1", "/v2x")),
        (PAGES, "/v2/items?a", ("new", "/items?a")),
        (PAGES, "/v2", ("new", "/")),
        (PAGES, THROUGH, ("new", "/")),
        (API, "/docs", ("new", "/docs")),
    ],
)
def test_the_routes_are_those_of_production(visit, cookie, host, path, expected):
    got = json.loads(visit(host, path, Cookie=cookie).text)
    assert (got["socket"], got["path"]) == expected


@pytest.mark.parametrize(
    ("location", "expected"),
    [
        ("/a%2Fb/", f"https://{PAGES}{THROUGH}/a%2Fb/"),
        (f"http://{API}/items/?a", f"https://{PAGES}{THROUGH}/items/?a"),
        ("https://app.example.org/welcome", f"https://{PAGES}/welcome"),
        (f"https://app.{API}", f"https://{PAGES}"),
        ("https://login.example.com/", "https://login.example.com/"),
    ],
)
def test_redirects_and_cookies_stay_in_the_preview(visit, cookie, location, expected):
    sent = {"X_Location": location, "X_Cookie": "refresh=1; Domain=.example.org; Path=/auth"}
    answer = visit(PAGES, f"{THROUGH}/a%2Fb", Cookie=cookie, **sent)
    assert answer.headers["Location"] == expected
    assert answer.headers["Set-Cookie"] == f"refresh=1; Domain={PAGES}; Path={THROUGH}/auth"


def test_a_browser_sends_its_bearer_token_from_the_frontend(port):
    """Every name leads to the proxy, so the browser cannot leave the loopback."""
    words = ["--no-proxy-server", f"--host-resolver-rules=MAP * 127.0.0.1:{port}"]
    script = """async () => {
        const base = (await (await fetch("/index.js")).text()).split('"')[1];
        const ask = async headers => (await fetch(`${base}/me`, {headers})).json();
        return [await ask({Authorization: "Bearer abc"}), await ask({})];
    }"""
    with sync_playwright() as driver:
        browser = driver.chromium.launch(executable_path=shutil.which("chromium"), args=words)
        page = browser.new_page(ignore_https_errors=True, http_credentials={"username": "team", "password": PASSWORD})
        page.goto(f"https://{PAGES}/items")
        with_token, without = page.evaluate(script)
        assert page.url == f"https://{PAGES}/items"
    assert (with_token["socket"], with_token["Authorization"]) == ("new", "Bearer abc")
    assert without["X-Forwarded-User"] == "team" and not {"Authorization", "Cookie"} & without.keys()
