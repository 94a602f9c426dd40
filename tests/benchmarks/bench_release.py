# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures a project from `init` on one host, with this checkout and with a released commit in turns. Prints Markdown.

    python tests/benchmarks/bench_release.py [--trials N] [--only ROW ...] [--beside COMMIT]

With E2E_KEEP=1 both hosts stay for the next run.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import re
import statistics
import subprocess
import sys
import time
import typing as t

from plays import write_files

from harness import released, support, user_project, visitors

RELEASED = released.LAST
APP = "web"
NO_WAITS = {"platform_canary_seconds": 0, "platform_canary_requests": 0, "rollout_gate_healthy_time": 0, "rollout_gate_interval": 0.05}
LOAD = ("wrk", "--threads=1", "--connections=16", "--duration=8s", f"--header=Host: {user_project.DOMAIN}")
# One TLS proxy before the application's container.
PLAIN_PROXY = """
defaults
    mode http
    timeout connect 2s
    timeout client 30s
    timeout server 30s
listen plain
    bind :9443 ssl crt /live/tls/private/proxy.pem
    server app app.invalid:8080
"""


class Site:
    """go-httpbin behind the default edge. Its page /env names the release."""

    def __init__(self, project: user_project.Project) -> None:
        self.project, self.address = project, project.addresses[0]
        self.release = int(time.time())

    def set_up(self) -> float | None:
        """Seconds of the first run. None for a host that was kept."""
        is_new = not self.project.inventory().exists()
        if is_new:
            self.project.init([self.address], "go-httpbin:2.18.3", port=8080, app=APP)
            (self.project.inventory() / "group_vars/all/lab.yml").unlink()
        self.change()
        seconds = self.corrente("deploy")
        return seconds if is_new else None

    def timed(self, playbook: str, **variables: object) -> float:
        begin = time.monotonic()
        self.project.play(playbook, "-e", json.dumps(variables))
        return time.monotonic() - begin

    def corrente(self, *words: str) -> float:
        command = self.project.machine.collections.parents[1] / "cli"
        begin = time.monotonic()
        self.project.run(sys.executable, "-P", "-m", "corrente", *words, PYTHONPATH=str(command))
        return time.monotonic() - begin

    def change(self, waits: bool = True) -> None:
        self.release += 1
        changed = {"env": {"HTTPBIN_ENV_RELEASE": str(self.release)}}
        self.project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"][APP].update(changed))
        write_files(self.project.inventory(), {"group_vars/all/waits.yml": {} if waits else NO_WAITS})

    def on_host(self, command: str) -> str:
        values = ["-i", self.project.machine.environment["ANSIBLE_PRIVATE_KEY_FILE"]]
        values += ["-o", f"UserKnownHostsFile={self.project.inventory() / '.known_hosts'}"]
        words = ["ssh", *values, f"operator@{self.address}", "sudo sh -es"]
        return subprocess.run(words, input=command, text=True, capture_output=True, check=True, timeout=120).stdout


def release(site: Site) -> float:
    site.change()
    return site.corrente("deploy")


def release_after_a_visit(site: Site) -> float:
    """The operator has looked at the running release once, and nobody comes during the next one."""
    status, _body = site.project.ask(site.address, "/env")
    assert status == 200, status
    return release(site)


def release_without_waits(site: Site) -> float:
    site.change(waits=False)
    return site.corrente("deploy")


def release_by_site(site: Site) -> float:
    site.change(waits=False)
    return site.timed("site.yml")


def new_route(site: Site) -> float:
    route = f"/page-{time.time_ns()}/"
    site.project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"][APP]["routes"].append(route))
    return site.corrente("deploy")


def add_escrow(site: Site) -> None:
    made = subprocess.run(["age-keygen"], capture_output=True, text=True, check=True)
    recipient = made.stderr.split()[-1]
    write_files(site.project.inventory(), {"group_vars/all/zz_escrow.yml": {"backup_escrow_recipient": recipient}})
    release_by_site(site)


def nothing_to_do(site: Site) -> float:
    return site.corrente("deploy")


def nothing_to_do_by_site(site: Site) -> float:
    return site.timed("site.yml")


def plan(site: Site) -> float:
    return site.corrente("plan")


def rollback(site: Site) -> float:
    """Seconds from the start of `corrente rollback` until the last answer of the release that it removes."""
    release_without_waits(site)
    answered = []

    def ask(_number: int) -> tuple[int, str]:
        status, body = site.project.ask(site.address, "/env")
        if str(site.release) in body:
            answered.append(time.monotonic())
        return status, body

    # Not at the probe's rate, or the two could each keep to one release.
    with visitors.traffic(ask, rate=7) as traffic:
        time.sleep(1)
        begin = time.monotonic()
        site.corrente("rollback", APP)
    assert not traffic.failures, traffic.failures
    return max(answered) - begin


def release_by_hand(site: Site) -> float:
    """Start the image, wait for its first answer, and remove a container, over one connection."""
    image = site.on_host(f"docker ps --format '{{{{.Names}}}}' --filter name={APP}.*-app-1 | xargs docker inspect --format '{{{{.Config.Image}}}}'")
    begin = time.monotonic()
    site.on_host(
        f"docker run --detach --rm --name by-hand --publish 127.0.0.1:15999:8080 {image.strip()}\n"
        "timeout 30 sh -c 'until busybox wget -q -Y off -O /dev/null http://127.0.0.1:15999/get; do sleep 0.05; done'\n"
        "docker stop by-hand"
    )
    return time.monotonic() - begin


def ping(site: Site) -> float:
    begin = time.monotonic()
    site.project.run("ansible", "all", "-i", "inventories/prod", "--become", "-m", "ping")
    return time.monotonic() - begin


def requests(site: Site) -> float:
    url = f"https://{site.address}/get"
    shown = subprocess.run([*LOAD, url], capture_output=True, text=True, check=True, timeout=60).stdout
    assert "Non-2xx" not in shown and "Socket errors" not in shown, shown
    return float(re.findall(r"Requests/sec:\s+([\d.]+)", shown)[0])


def requests_by_plain_proxy(site: Site) -> float:
    """HAProxy takes the edge's port meanwhile."""
    proxy = site.on_host(f"docker ps --format '{{{{.Names}}}}' --filter name={APP}.*-proxy-1").strip()
    image, network = site.on_host(f"docker inspect --format '{{{{.Config.Image}}}} {{{{.HostConfig.NetworkMode}}}}' {proxy}").split()
    options = f"--network {network} --publish 443:9443 --volumes-from {proxy} --volume /tmp/plain.cfg:/plain.cfg --user 0"
    try:
        site.on_host(f"echo '{PLAIN_PROXY}' >/tmp/plain.cfg; docker stop edge-nginx-1")
        site.on_host(f"docker run --detach --rm --name plain {options} --entrypoint haproxy {image} -f /plain.cfg; sleep 1")
        return requests(site)
    finally:
        site.on_host("docker rm --force plain; docker start edge-nginx-1; sleep 5")


def set_waf(mode: str) -> t.Callable[[Site], None]:
    def change(site: Site) -> None:
        settings = {"edge_waf_mode": mode, "edge_unlimited_networks": site.project.settings["edge_unlimited_networks"]}
        write_files(site.project.inventory(), {"group_vars/all/zz_bench.yml": settings})
        site.timed("site.yml", rollout_probe=False, **NO_WAITS)

    return change


class Row(t.NamedTuple):
    title: str
    measure: t.Callable[[Site], float]
    floor: t.Callable[[Site], float]
    prepare: t.Callable[[Site], object] = lambda _site: None


ROWS = {
    "idle": Row("`corrente deploy` with nothing to do, s", nothing_to_do, ping),
    "no-waits": Row("a release by `corrente deploy`, all waits at zero, s", release_without_waits, release_by_hand),
    "site": Row("the same by `site.yml`, s", release_by_site, release_by_hand),
    "site-idle": Row("`site.yml` with nothing to do, s", nothing_to_do_by_site, ping),
    "plan": Row("`corrente plan`, s", plan, ping),
    "release": Row("a release with the defaults and no visitors, s", release, release_by_hand),
    "visited": Row("the same after one look at the page, s", release_after_a_visit, release_by_hand),
    "rollback": Row("a rollback, until the bad release's last answer, s", rollback, release_by_hand),
    "route": Row("a new path of a route, all waits at zero, s", new_route, release_by_hand, release_without_waits),
    "escrow": Row("a release by `site.yml` with an escrow, s", release_by_site, release_by_hand, add_escrow),
    "requests": Row("requests a second", requests, requests_by_plain_proxy, set_waf("off")),
    "waf": Row("requests a second with the WAF", requests, requests_by_plain_proxy, set_waf("block")),
}


@contextlib.contextmanager
def site_of(name: str, number: int, commit: str = "") -> t.Iterator[Site]:
    with user_project.project(name, 1, names={name: number}, resumable=True) as project:
        checkout = released.check_out(commit) if commit else support.REPO
        project.machine.collections = checkout / ".ansible/collections"
        yield Site(project)


def show(title: str, now: float, then: float, floor: float | None = None) -> None:
    against = "" if floor is None else f"{floor:.1f} ({now / floor:.1f})"
    print(f"| {title} | {now:.1f} | {then:.1f} | {now / then:.2f} | {against} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--trials", type=int, default=3)
    parser.add_argument("--only", nargs="*", choices=ROWS, default=list(ROWS))
    parser.add_argument("--beside", metavar="COMMIT", default=RELEASED)
    given = parser.parse_args()
    with site_of("bench1", 91) as current, site_of("bench2", 92, given.beside) as old:
        print(f"| median of {given.trials} | now | {given.beside} | ratio | floor (ratio to it) |")
        print("|---|--:|--:|--:|--:|")
        now, then = current.set_up(), old.set_up()
        if now and then:
            show("first set-up (one run), s", now, then)
        for row in (ROWS[name] for name in given.only):
            row.prepare(current)
            row.prepare(old)
            trials = [(row.measure(current), row.measure(old), row.floor(current)) for _trial in range(given.trials)]
            show(row.title, *(statistics.median(column) for column in zip(*trials, strict=True)))


if __name__ == "__main__":
    main()
