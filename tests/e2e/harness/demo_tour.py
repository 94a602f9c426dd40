# SPDX-License-Identifier: GPL-3.0-or-later
"""What `make demo` shows: the first deployment, the pipeline, a release under load, and one screen at the end."""

from __future__ import annotations

import base64
import contextlib
import os
import ssl
import subprocess
import sys
import time
import typing as t
import urllib.request

from plays import write_files

from harness import demo, lab_hosts, listener, load, support

FIRST = '. .cache/env; export PLATFORM_VAULT_PASSWORD_FILE="$PWD/.lab/vault-password"'
# The firewall closes the monitoring ports, as in prod. This opens a tunnel through SSH, and prints its address.
MONITORING = "corrente -e {name} open"
PLACES = """\
  First       {first}
  Secrets     ansible-vault view {inventory}/group_vars/all/vault.yml

  Dashboard   {dashboard:24}  log in as admin, with the secret api_admin_password
  Monitoring  {monitoring:24}  log in as platform, with the secret prometheus_password
  CA          {inventory}/.platform/pki/ca.crt  import it into your browser, or accept the warning

  Deploy      ansible-playbook site.yml -i {inventory}
  Status      corrente -e {name} status
  A shell     docker exec -it {lab}-{host} bash
  Remove      make clean"""


class Phases:
    """The seconds of each phase. The first is what make has done before."""

    def __init__(self) -> None:
        self.started = float(os.environ.get("MAKE_STARTED") or time.time())
        self.seconds = {"set-up": time.time() - self.started}

    @contextlib.contextmanager
    def phase(self, name: str, heading: str) -> t.Iterator[None]:
        began = time.time()
        print(f"\n==== {began - self.started:4.0f} s  {heading}", flush=True)
        yield
        self.seconds[name] = time.time() - began

    def __str__(self) -> str:
        return ", ".join(f"{name} {seconds:.0f} s" for name, seconds in self.seconds.items())


def ask_monitoring(command: str) -> None:
    """Types the screen's command, and logs in at the address that it prints. Exits if that shows no page."""
    typed = f"{FIRST}; exec timeout 180 {command} --no-browser"
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE}
    with subprocess.Popen(typed, shell=True, cwd=support.REPO, text=True, **pipes) as tunnel:
        try:
            url = tunnel.stdout.readline().strip()
            if not url.startswith("https://"):
                sys.exit(f"`{command}` printed no address.")
            login = base64.b64encode(f"platform:{support.secrets()['prometheus_password']}".encode()).decode()
            trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=support.ca_file()))
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), trust)
            opener.open(urllib.request.Request(url, headers={"Authorization": f"Basic {login}"}), timeout=60).close()
        except OSError as error:
            sys.exit(f"The address from `{command}` shows no page: {error}")
        finally:
            tunnel.terminate()


def show() -> None:
    """Says where the platform answers, after logging in at each address in the way that it says."""
    name = support.INVENTORY.name
    if not ((support.pki() / "ca.crt").exists() and lab_hosts.ids(support.hosts(), every=False)):
        sys.exit("The lab does not run. Start it with `make demo`.")
    places = {"dashboard": f"https://{support.vip()}/", "monitoring": MONITORING.format(name=name)}
    support.wait_for(f"a page at {places['dashboard']}", lambda: support.fetch("/")[0] == 200, 60)
    support.wait_for(f"a login at {places['dashboard']}", lambda: bool(load.token()), 60, 5)
    ask_monitoring(places["monitoring"])
    names = {"name": name, "inventory": f"inventories/{name}", "lab": support.LAB, "host": support.hosts()[0]}
    print(PLACES.format(**places, **names, first=FIRST))


def release() -> tuple[list[str], list[str]]:
    """Releases the API while clients use it. Returns what they saw, and their failures."""
    version, token = time.strftime("demo-%H%M%S"), load.token()
    write_files(demo.DEMO.inventory, {"group_vars/all/release.yml": {"api_version": version}})
    with listener.Listener(token) as socket, load.Load(token, pause=1.5) as clients:
        demo.type_command("corrente", "-e", demo.DEMO.inventory.name, "deploy", "api")
    lost = clients.lost()
    seen = [
        f"While the API changed to {version}, clients wrote {clients.written} insights and read their links.",
        f"Failed requests: {len(clients.failures)} of {clients.requests}. Lost writes: {len(lost)}.",
        f"The slowest answer took {clients.slowest:.1f} s.",
        f"Moves of an open WebSocket: {socket.moves}. Its failures: {len(socket.failures)}.",
    ]
    return seen, [*clients.failures[:10], *lost[:10], *socket.failures[:10]]


def run() -> None:
    phases = Phases()
    with phases.phase("images and hosts", "Build the images, and start three hosts"):
        demo.create(demo.own_settings())
    with phases.phase("site.yml", "Deploy inventories/demo: inventories/prod with the lab's addresses and images"):
        demo.play("site.yml")
    with phases.phase("pipeline", "Run the pipeline"):
        demo.play("playbooks/run_pipeline.yml")
    with phases.phase("release", "Release the API under load"):
        seen, failures = release()
    print(f"\n==== {time.time() - phases.started:4.0f} s  Where to look\n")
    show()
    print("", *(f"  {line}" for line in seen), "", f"  Times: {phases}.", sep="\n")
    if failures:
        sys.exit("\n".join(failures))
