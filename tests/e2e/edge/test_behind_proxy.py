# SPDX-License-Identifier: GPL-3.0-or-later
"""One host with IPv6 from `corrente init`, behind an HAProxy that ends TLS and redirects port 80.

The tests run in their order: first without edge_trusted_proxies, then with it.
"""

import contextlib
import json
import os
import socket
import subprocess

import pytest
from authority import Authority
from plays import write_files

from harness import acme_server, app_images, lab_hosts, small_platform, support, user_project, visitors
from harness.app_site import Site
from harness.installed import Installed
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

HOSTS = {"proxied1": 236}
EDGE, PROXY, *VISITORS = map(small_platform.address, (236, 237, 238, 239))
EDGE6, OWN6, STALE6 = "fd00:236::1", "fd00:236::2", "fd00:236::3"
# Named as Cloudflare's SSL/TLS modes.
ORIGINS = {
    "flexible": "80",
    "full": f"443 ssl sni str({DOMAIN}) verify none",
    "strict": f"443 ssl sni str({DOMAIN}) verify required ca-file /proxy/public.pem",
}
CONFIGURATION = """
defaults
    mode http
    timeout connect 10s
    timeout client 60s
    timeout server 60s
listen site
    bind :80
    bind :443 ssl crt /proxy/own.pem
    # Pebble has the port in its Host header, which `redirect scheme` would keep.
    http-request redirect location https://%[req.hdr(host),host_only]%[pathq] code 301 unless { ssl_fc }
    http-request set-header X-Forwarded-Proto https
    option forwardfor
"""
LIMITS = {
    "edge_limits": [{"application": "web", "path": "/anything", "rate": 1, "per": "minute", "burst": 2}],
    "host_firewall_new_per_second": 100,
}
CURL = ("--silent", "--show-error", "--insecure", "--location", "--noproxy", "*", "--max-time", "60")
CLAIM = ("--header", "X-Forwarded-For: 192.0.2.9")
FIVE_STATUSES = ("--output", "/dev/null", "--write-out", "%{http_code} ", f"https://{DOMAIN}/anything/[1-5]")
LIMITED = ["200", "200", "200", "429", "429"]


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


class Proxied(Installed):
    def __init__(self, project, acme):
        super().__init__(project, {"prod": "wheel"})
        self.site, self.acme = Site(project, HOSTS, EDGE), acme

    @contextlib.contextmanager
    def proxy(self, mode):
        folder = self.machine.home / "proxy"
        configuration = f"{CONFIGURATION}    server edge {EDGE}:{ORIGINS[mode]}\n"
        write_files(folder, {"haproxy.cfg": configuration, "public.pem": self.acme.root.read_text()})
        Authority(folder).issue(folder / "own.pem")
        options = [f"--network={support.LAB}", f"--ip={PROXY}", "--user=0", f"--volume={folder}:/proxy:ro"]
        program = ["--entrypoint=haproxy", f"{support.LAB}/haproxy:latest", "-db", "-f", "/proxy/haproxy.cfg"]
        made = lab_hosts.docker("run", "--detach", *options, *program).strip()
        try:
            support.wait_for("the proxy", lambda: socket.create_connection((PROXY, 443), 5).close() is None, 60)
            yield
        finally:
            lab_hosts.docker("rm", "--force", made)

    def deploy(self, **settings):
        self.site.write(proxy={**self.acme.settings(), **LIMITS, **settings})
        done = self.corrente("deploy")
        return " ".join((done.stdout + done.stderr).decode().split())

    def doctor(self, *addresses):
        """Its exit status and report, with an /etc/hosts of its own that gives the domain these addresses."""
        hosts = self.machine.home / "hosts"
        hosts.write_text("127.0.0.1 localhost\n" + "".join(f"{address} {DOMAIN}\n" for address in addresses))
        unshare = ["unshare", "--mount", *(["--map-current-user", "--keep-caps"] if os.geteuid() else [])]
        words = [*unshare, "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts, *self.words("doctor")]
        done = subprocess.run(words, capture_output=True, text=True, cwd=self.directory, env=self.variables)
        print(done.stdout, done.stderr)
        return done.returncode, done.stdout


@contextlib.contextmanager
def ipv6_network(site):
    """Between the host and this machine, on the lab's bridge."""
    site.on_host(f"sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0; ip address replace {EDGE6}/64 dev eth0 nodad")
    ip = [*(["sudo"] if os.geteuid() else []), "ip"]
    bridge = json.loads(app_images.run(*ip, "-json", "route", "get", EDGE))[0]["dev"]
    app_images.run(*ip, "address", "replace", f"{OWN6}/64", "dev", bridge, "nodad")
    try:
        yield
    finally:
        app_images.run(*ip, "address", "delete", f"{OWN6}/64", "dev", bridge)


@pytest.fixture(scope="module")
def shop():
    with contextlib.ExitStack() as stack:
        project = stack.enter_context(user_project.project("proxied", 1, "", HOSTS, resumable=True))
        made = Proxied(project, stack.enter_context(acme_server.pebble(EDGE, log="proxied-pebble")))
        stack.enter_context(ipv6_network(made.site))
        made.acme.point(DOMAIN, PROXY, HOSTS)
        if not project.inventory().exists():
            answers = {f"init_{key}": value for key, value in project.answers("go-httpbin:2.18.3").items()}
            write_files(made.machine.home, {"answers.yml": answers})
            made.directory.mkdir(exist_ok=True)
            given = f"--answers={made.machine.home}/answers.yml"
            made.corrente("init", f"--hosts=operator@{EDGE}", "--port=8080", given)
        yield made


def curl(visitor, *words, via=PROXY):
    container = ["--rm", f"--network={support.LAB}", f"--ip={visitor}", f"--add-host={DOMAIN}:{via}"]
    program = ["--entrypoint=curl", f"{support.LAB}/nginx:latest", *CURL, *CLAIM]
    return lab_hosts.docker("run", *container, *program, *words)


def curl6(*words):
    return app_images.run("curl", *CURL, *CLAIM, "--connect-to", f"::[{EDGE6}]:", *words)


def through_proxy(_number):
    """For visitors.traffic. Status 0 stands for no answer."""
    words = ["curl", *CURL, "--connect-to", f"::{PROXY}:", "--write-out", "%{http_code}", f"https://{DOMAIN}/get"]
    done = subprocess.run(words, capture_output=True, text=True)
    return int(done.stdout[-3:]), done.stderr


def test_without_the_setting_deploy_and_doctor_name_it(shop):
    with shop.proxy("full"):
        assert "A proxy must be in edge_trusted_proxies" in shop.deploy()
        status, report = shop.doctor(PROXY)
        assert status == 1 and f"takes the proxy of {DOMAIN} for one visitor" in report
    with shop.proxy("flexible"):
        assert f"fault   {DOMAIN} redirects in a loop" in shop.doctor(PROXY)[1]


def test_ipv6_is_on_since_the_host_has_it(shop):
    assert json.loads(curl6(f"http://{DOMAIN}/headers"))["headers"]["X-Forwarded-For"] == [OWN6]
    assert curl6(*FIVE_STATUSES).split() == LIMITED
    assert "fd00:236::" in shop.site.on_host("nft list set inet platform connection_rate6")
    report = shop.doctor(EDGE, EDGE6, STALE6)[1]
    assert f"{EDGE6}, leads to the edge" in report and f"{STALE6}, does not lead to the edge" in report


def test_with_the_setting_the_site_gets_its_certificate(shop):
    with shop.proxy("full"), visitors.traffic(through_proxy, 3) as seen:
        assert "no public certificate" not in shop.deploy(edge_trusted_proxies=[PROXY])
    seen.assert_none_failed("trusting the proxy")
    assert json.loads(curl6(f"http://{DOMAIN}/headers"))["headers"]["X-Forwarded-For"] == [OWN6]
    with shop.proxy("strict"):
        assert json.loads(curl(VISITORS[0], f"https://{DOMAIN}/get"))["url"] == f"https://{DOMAIN}/get"
        status, report = shop.doctor(PROXY)
        assert status == 0 and "points at a trusted proxy" in report


@pytest.mark.parametrize("mode", ["flexible", "strict"])
def test_the_site_does_not_loop_and_sees_each_visitor(shop, mode):
    with shop.proxy(mode):
        for visitor, via in zip(VISITORS, (PROXY, EDGE), strict=True):
            seen = json.loads(curl(visitor, f"http://{DOMAIN}/headers", via=via))["headers"]
            assert (seen["X-Forwarded-For"], seen["X-Forwarded-Proto"]) == ([visitor], ["https"])


def test_each_visitor_is_limited_separately(shop):
    with shop.proxy("strict"):
        assert [curl(visitor, *FIVE_STATUSES).split() for visitor in VISITORS] == [LIMITED, LIMITED]


def test_a_certificate_is_also_ordered_through_a_proxy_that_speaks_plain_http(shop):
    with acme_server.pebble(EDGE, log="proxied-pebble-2") as shop.acme:
        shop.acme.point(DOMAIN, PROXY)
        with shop.proxy("flexible"):
            shop.deploy(edge_trusted_proxies=[PROXY])
            report = shop.doctor(PROXY)[1]
        assert "not encrypted between the proxy and the edge" in report
        with shop.proxy("strict"):
            assert json.loads(curl(VISITORS[0], f"https://{DOMAIN}/get"))["url"] == f"https://{DOMAIN}/get"
