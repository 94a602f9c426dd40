# SPDX-License-Identifier: GPL-3.0-or-later
"""What real Redis and Prometheus let each role of people do."""

from __future__ import annotations

import base64
import contextlib
import shutil
import ssl
import subprocess
import urllib.error
import urllib.request

import ports
import pytest
from authority import Authority
from edge_servers import wait_for
from staff import PASSWORDS, PEOPLE, VARIABLES
from templates import inventory, render


@contextlib.contextmanager
def serving(*command):
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


@pytest.mark.servers
@pytest.mark.skipif(not shutil.which("redis-server"), reason="needs redis-server")
@pytest.mark.parametrize("instance", ["queue", "cache"])
def test_redis_lets_only_an_admin_write(tmp_path, instance):
    lines = render("redis", f"secrets/{instance}.acl", groups=inventory()[0], **VARIABLES).splitlines()
    # Other accounts name commands that Redis 7.0 does not have.
    (tmp_path / "acl").write_text("\n".join(line for line in lines if line.startswith(("user default", "user person_"))))
    (port,) = map(str, ports.free_ports(1))

    def ask(name, *command):
        login = ["--user", f"person_{name.replace('-', '_')}", "--pass", PASSWORDS[name]]
        return subprocess.run(["redis-cli", "-p", port, *login, *command], capture_output=True, text=True, check=False).stdout.strip()

    with serving("redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", tmp_path, "--aclfile", tmp_path / "acl"):
        wait_for("an admin writes", lambda: ask("ana", "set", "a", "1") == "OK")
        for name in ("bruno", "carla-s"):
            assert ask(name, "get", "a") == "1"
            refused = (["set", "a", "2"], ["getdel", "a"], ["flushall"], ["config", "get", "*"], ["publish", "a", "b"], ["eval", "return 1", "0"])
            assert {ask(name, *command)[:6] for command in refused} == {"NOPERM"}


@pytest.mark.servers
@pytest.mark.skipif(not shutil.which("prometheus"), reason="needs prometheus")
def test_a_viewer_logs_in_at_prometheus_and_not_at_alertmanager(tmp_path):
    authority = Authority(tmp_path)
    authority.leaf("tls", "127.0.0.1")
    (tmp_path / "prometheus.yml").touch()
    context, given = ssl.create_default_context(cafile=authority.file), {**VARIABLES, "prometheus_password": "password-of-the-platform"}
    assert "web-people.yml" in render("prometheus", "etc/systemd/system/prometheus.service.d/60-platform.conf", "files", groups=inventory()[0], **given)
    (port,) = ports.free_ports(1)

    def admitted(name):
        login = base64.b64encode(f"person_{name.replace('-', '_')}:{PASSWORDS[name]}".encode()).decode()
        with contextlib.suppress(urllib.error.HTTPError):
            request = urllib.request.Request(f"https://127.0.0.1:{port}/-/healthy", headers={"Authorization": f"Basic {login}"})
            return urllib.request.urlopen(request, timeout=60, context=context).close() is None
        return False

    # Both programs read this file with the same library, and for each request.
    def use(name, **changes):
        (tmp_path / "web.yml").write_text(render("prometheus", f"etc/prometheus/platform/{name}", "private", **{**given, **changes}))

    use("web-people.yml")
    files = [f"--config.file={tmp_path}/prometheus.yml", f"--web.config.file={tmp_path}/web.yml", f"--storage.tsdb.path={tmp_path}/data"]
    with serving("prometheus", *files, f"--web.listen-address=127.0.0.1:{port}"):
        wait_for("a viewer logs in", lambda: admitted("carla-s"))
        use("web.yml")
        assert [name for name in PASSWORDS if admitted(name)] == ["ana", "bruno"]
        use("web-people.yml", platform_people=PEOPLE[1:])
        assert [name for name in PASSWORDS if admitted(name)] == ["bruno", "carla-s"]
