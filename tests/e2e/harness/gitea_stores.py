# SPDX-License-Identifier: GPL-3.0-or-later
"""Gitea as the application of a project on one host, with its tables in PostgreSQL and its sessions in Redis."""

from __future__ import annotations

import contextlib
import http.client
import http.cookies
import json
import socket
import ssl
import time
import urllib.parse

import yaml
from plays import write_files

from harness import app_images, user_project

OLD, NEW = "1.25.4", "1.25.5"
IMAGES = {
    f"gitea-stores:{OLD}": {"PACKAGE": f"{OLD}-hc050d84_0", "SHA256": "dadb3e1ce18e642862ec26506ea008a87588ded05932cd6aa085d442c6994d57"},
    f"gitea-stores:{NEW}": {"PACKAGE": f"{NEW}-h6950dcc_0", "SHA256": "cc3c56f4561c7ca362adb860708c3b686ff3ecaa31d70242cd59a77dd6c820ec"},
}
app_images.IMAGES.update(IMAGES)
# Enough for an emulated machine after its boot.
START_SECONDS = 1800


class Gitea:
    def __init__(self, project):
        self.project, self.sessions = project, project.machine.home / "sessions"

    def choose(self, version):
        """Name another version in the inventory."""
        main = self.project.inventory() / "group_vars/all/main.yml"
        before = yaml.safe_load(main.read_text())["registry_sources"]["web"]
        main.write_text(main.read_text().replace(before, f"oci:{app_images.layout(f'gitea-stores:{version}')}:image"))

    def ask(self, path, form=None, cookie=""):
        """Status, body and the cookies that were set. Status 0 stands for no answer."""
        trust = ssl.create_default_context(cafile=self.project.ca_file())
        headers = {"Cookie": cookie} if cookie else {}
        if form:
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        with contextlib.closing(http.client.HTTPConnection(user_project.DOMAIN)) as connection:
            try:
                connection.sock = trust.wrap_socket(socket.create_connection((self.project.addresses[0], 443), 120), server_hostname=user_project.DOMAIN)
                connection.request("POST" if form else "GET", path, urllib.parse.urlencode(form) if form else None, headers)
                answer = connection.getresponse()
                body = answer.read().decode(errors="replace")
            except (OSError, http.client.HTTPException) as error:
                return 0, repr(error), ""
        jar = http.cookies.SimpleCookie()
        for line in answer.headers.get_all("Set-Cookie", ()):
            jar.load(line)
        return answer.status, body, "; ".join(f"{name}={each.value}" for name, each in jar.items())

    def sign_up(self, name):
        """The account is a row in PostgreSQL, and its session a key in Redis."""
        form = {"user_name": name, "email": f"{name}@example.org", "password": "a-long-Password-1", "retype": "a-long-Password-1"}
        status, body, cookie = self.ask("/user/sign_up", form)
        assert status == 303, body[-2000:]
        write_files(self.sessions, {name: cookie})

    def check(self, version):
        """It serves that version, and everybody who has signed up is still logged in."""
        began = time.monotonic()
        while (health := self.ask("/api/healthz"))[0] != 200:
            assert time.monotonic() - began < START_SECONDS, health
            time.sleep(10)
        print(f"served after {time.monotonic() - began:.0f} s")
        assert {"database:ping", "cache:ping"} <= json.loads(health[1])["checks"].keys()
        assert version in self.ask("/api/v1/version")[1]
        for session in self.sessions.glob("*"):
            status, body, _cookie = self.ask("/user/settings", cookie=session.read_text())
            assert status == 200 and f"{session.name}@example.org" in self.ask("/user/settings/account", cookie=session.read_text())[1], body[-2000:]
