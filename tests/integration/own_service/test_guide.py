# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook of docs/guides/roll-your-own-service.md, as it is printed, rolls three processes on loopback."""

from __future__ import annotations

import json
import os
import pathlib
import re
import signal
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request

import pytest
import yaml
from authority import Authority
from plays import HERE, REPOSITORY, run_playbook, write_files
from ports import free_ports

PAGE = (REPOSITORY / "docs/guides/roll-your-own-service.md").read_text()
INVENTORY, PLAYBOOK = re.findall(r"(?s)```yaml\n(.*?)```", PAGE)
PROGRAM = pathlib.Path(__file__).with_name("shop.py")


class Shop:
    def __init__(self, home):
        self.home = home
        self.authority = Authority(home)
        self.authority.leaf("127.0.0.1")
        names = yaml.safe_load(INVENTORY)["shop"]["hosts"]
        self.addresses = {name: f"127.0.0.1:{port}" for name, port in zip(names, free_ports(3), strict=True)}
        installer = f'#!/bin/sh\nexec {sys.executable} {PROGRAM} {home} install "$@"\n'
        write_files(home, {"roll.yml": PLAYBOOK, "bin/shop-install": installer, "events": ""})

    def start(self, version):
        for address in self.addresses.values():
            subprocess.run([self.home / "bin/shop-install", version, address], check=True)
        deadline = time.monotonic() + 60
        while len(self.events()) < len(self.addresses):
            assert time.monotonic() < deadline
            time.sleep(0.1)

    def roll(self, version):
        """The exit code, the events of this run, and its output."""
        inventory = yaml.safe_load(INVENTORY)
        for name, address in self.addresses.items():
            inventory["shop"]["hosts"][name] = {**HERE, "shop_member": {"name": name, "address": address}}
        variables = inventory["shop"]["vars"]
        variables.update(shop_version=version, shop_ca_file=str(self.authority.file))
        variables.update(shop_watch_seconds=0, shop_start_seconds=20)
        write_files(self.home, {"hosts.json": inventory, "events": ""})
        code, shown = run_playbook(self.home, self.home / "roll.yml")
        return code, self.events(), shown

    def events(self):
        text = (self.home / "events").read_text()
        for name, address in self.addresses.items():
            text = text.replace(f"{address}\n", f"{name}\n")
        return text.splitlines()

    def versions(self):
        """Of the members that are ready."""
        handler = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.authority.file))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), handler)
        found = {}
        for name, address in self.addresses.items():
            try:
                with opener.open(f"https://{address}/ready", timeout=10) as answer:
                    found[name] = json.load(answer)["version"]
            except urllib.error.HTTPError as error:
                error.close()
        return found


@pytest.fixture
def shop(tmp_path):
    made = Shop(tmp_path)
    try:
        made.start("1.0")
        yield made
    finally:
        for file in tmp_path.glob("*.pid"):
            os.kill(int(file.read_text()), signal.SIGKILL)


def test_a_bad_member_stops_the_roll_and_a_good_version_goes_one_at_a_time_with_the_leader_last(shop):
    code, events, shown = shop.roll("bad")
    assert code != 0 and "HTTP_STATUS" in shown, shown
    assert events == ["stop web2", "start web2"]
    assert shop.versions() == {"web1": "1.0", "web3": "1.0"}

    code, events, shown = shop.roll("2.0")
    assert code == 0, shown
    assert events == ["stop web2", "start web2", "stop web3", "start web3", "stop web1", "start web1"]
    assert shop.versions() == {"web1": "2.0", "web2": "2.0", "web3": "2.0"}

    code, events, shown = shop.roll("2.0")
    assert (code, events) == (0, []), shown
