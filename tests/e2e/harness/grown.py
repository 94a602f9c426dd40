# SPDX-License-Identifier: GPL-3.0-or-later
"""The shared one-host platform, grown to three hosts by the guide."""

import contextlib
import json
import shlex
import shutil
import subprocess
import time

from harness import lab_hosts, observed, one_host, pages, support

GUIDE = "docs/guides/add-or-remove-a-host.md"
# The lab's names by those of the inventory.
HOSTS = dict(zip(("node1", "node2", "node3"), (one_host.HOST, *one_host.SPARE_HOSTS), strict=True))
LONGEST_WAIT = 10
VERSIONS = """
for id in $(docker ps -qf label=com.docker.compose.service=app -f label=novacorrente.app={app}); do
  docker exec $id cat version.txt && echo
done; true
"""
# A container's log is removed with it.
FOLLOW_LOGS = """
rm -rf /var/tmp/e2e-replaced; mkdir /var/tmp/e2e-replaced
for name in $(docker ps -f label=novacorrente.tier=postgresql --format '{{.Names}}'); do
  systemd-run --collect sh -c "docker logs --follow --timestamps --since=1m $name >/var/tmp/e2e-replaced/$name 2>&1"
done
"""
# By the name of their file. Each line of a container's log begins with its time.
EVIDENCE = {
    "journal.jsonl": "cat /srv/platform/journal/journal.jsonl",
    "system.log": "journalctl --no-pager --output=short-iso-precise --since=-30min",
    "replaced.log": "tail -n +1 /var/tmp/e2e-replaced/*",
    "containers.log": """
        for name in $(docker ps --all --format '{{.Names}}'); do
          echo "==> $name <=="; docker logs --timestamps --since=30m $name
        done
    """,
}


def on(host, command):
    return lab_hosts.docker("exec", f"{support.LAB}-{HOSTS[host]}", "sh", "-c", command)


def receive_alerts(host):
    on(host, "systemctl stop e2e-receiver; : >/run/e2e-pages")
    on(host, f"systemd-run --collect --unit=e2e-receiver python3 -c {shlex.quote(observed.RECEIVER)}")


def hosts_announced_as_down(hosts):
    received = [json.loads(line) for host in hosts for line in on(host, "cat /run/e2e-pages").splitlines()]
    alerts = [alert for page in received for alert in page.get("alerts", ()) if alert["status"] == "firing"]
    return [alert["labels"]["member"] for alert in alerts if alert["labels"]["alertname"] == "HostDown"]


def versions(host, app="web"):
    """Those that run there."""
    return set(on(host, VERSIONS.format(app=app)).split("\n")) - {""}


def prepare(notes):
    """The site's files may differ between hosts, and those of the application `other` may not."""

    def change(apps):
        apps["web"]["volumes"]["files"] = {"path": "/files", "per_host": True}
        apps["other"]["volumes"] = {"counts": "/counts"}

    notes.edit(change)
    notes.site.write(alerts={"prometheus_channels": [{"name": "team", "webhook": "http://127.0.0.1:9199/team"}]})
    receive_alerts("node1")
    notes.corrente("deploy")
    notes.machine.commit(notes.directory)
    stored = notes.stored

    def on_all_hosts():
        files = [name for host in HOSTS for name in on(host, "ls /srv/platform/web/data/files; true").split()]
        return {**stored(), "files": files}

    notes.stored = on_all_hosts


@contextlib.contextmanager
def timed(notes):
    """Yields the seconds that each write has taken."""
    waits, write = [], notes.write

    def timed_write(number):
        began = time.monotonic()
        try:
            return write(number)
        finally:
            waits.append(time.monotonic() - began)

    notes.write = timed_write
    try:
        yield waits
    finally:
        notes.write = write


@contextlib.contextmanager
def keeping_evidence(notes):
    """After a failure, tests/output/growth-TIME has the hosts' logs and journals, and the reports of the runs."""
    on("node1", FOLLOW_LOGS)
    try:
        yield
    except Exception:
        folder = support.OUTPUT / time.strftime("growth-%Y%m%dT%H%M%S")
        folder.mkdir(parents=True)
        print(f"The logs and reports are in {folder}")
        with contextlib.suppress(OSError):
            shutil.copytree(notes.project.inventory() / ".platform/reports", folder / "reports")
        for host in HOSTS:
            for name, command in EVIDENCE.items():
                with contextlib.suppress(subprocess.SubprocessError, UnicodeError):
                    (folder / f"{host}-{name}").write_text(on(host, f"exec 2>&1\n{command}\ntrue"))
        raise


def grow(notes, section, **values):
    """Under writes to the old address. Returns what the command has printed."""
    first, second = one_host.add_spare_hosts(notes, 2).values()
    hosts = {"first": f"operator@{first}", "second": f"operator@{second}"}
    (line,) = pages.commands(pages.section(GUIDE, section), "corrente grow", **hosts, **values)
    with keeping_evidence(notes), timed(notes) as waits, notes.unnoticed("the growth"):
        shown = notes.type(f"{line} --yes")
    print(f"The slowest of {len(waits)} writes took {max(waits):.1f} s")
    assert max(waits) <= LONGEST_WAIT
    notes.machine.commit(notes.directory)
    for host in HOSTS:
        receive_alerts(host)
    return shown
