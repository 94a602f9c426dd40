# SPDX-License-Identifier: GPL-3.0-or-later
"""What one idle host from `init` uses, beside the same from a release. Alerts and backups are on. Prints Markdown.

It reads the hosts from outside, so that it does not measure itself, and needs root for that.
With E2E_KEEP=1 the hosts stay, and --measure-only reads them again.
"""

import argparse
import collections
import contextlib
import pathlib
import time

from harness import lab_hosts, released, support, user_project
from harness.app_site import Site

RELEASE = released.LAST
BOTH = ["postgresql", "redis"]
# The last number of the address, the release, and the services.
HOSTS = {"idle-old": (230, RELEASE, BOTH), "idle-new": (231, "", BOTH), "idle-bare": (232, "", [])}
ALERTS = {"prometheus_channels": [{"name": "team", "webhook": "http://127.0.0.1:9199/team"}]}
SETTLE_SECONDS, SAMPLES = 135, 9
CGROUPS = pathlib.Path("/sys/fs/cgroup")


def deploy(stack, name):
    number, commit, services = HOSTS[name]
    project = stack.enter_context(user_project.project(name, 1, "" if commit else "archive", {name: number}, True))
    if commit:
        project.machine.collections = released.check_out(commit) / ".ansible/collections"
    site = Site(project, [name], project.addresses[0])
    site.init("go-httpbin:2.18.3", services=services)
    site.write(alerts=ALERTS)
    project.play()


class Host:
    def __init__(self, name):
        container = f"{support.LAB}-{name}"
        self.id, pid = lab_hosts.docker("inspect", "--format={{.Id}} {{.State.Pid}}", container).split()
        self.root = pathlib.Path("/proc", pid, "root")
        listed = lab_hosts.docker("exec", container, "docker", "ps", "--no-trunc", "--format={{.ID}} {{.Names}}")
        self.containers = dict(line.split() for line in listed.splitlines())

    def seconds(self):
        """Processor time. With cgroup v1, the groups of a host's containers are beside its own."""
        if not (CGROUPS / "cpuacct").exists():
            return int((self.root / "sys/fs/cgroup/cpu.stat").read_text().split()[1]) / 1e6
        groups = [CGROUPS / "cpuacct/docker" / each for each in (self.id, *self.containers)]
        return sum(int((group / "cpuacct.usage").read_text()) for group in groups) / 1e9

    def processes(self, file):
        """Yields a name and that file of /proc. The name is the container or unit, and the program."""
        for path in self.root.glob("proc/[0-9]*"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                group = (path / "cgroup").read_text().strip().rpartition("/")[2]
                owner = self.containers.get(group.removeprefix("docker-").removesuffix(".scope"), group)
                yield f"{owner}: {(path / 'comm').read_text().strip()}", (path / file).read_text()

    def ticks(self):
        """Hundredths of a second, with those of children that have ended. So systemd has those of the timers."""
        found = collections.Counter()
        for name, text in self.processes("stat"):
            found[name] += sum(map(int, text.rpartition(")")[2].split()[11:15]))
        return found

    def memory(self, field):
        """In MiB."""
        found = collections.Counter()
        for name, text in self.processes("smaps_rollup"):
            found[name] += sum(int(line.split()[1]) for line in text.splitlines() if line.startswith(field)) / 1024
        return found


def row(*cells):
    print("|", " | ".join(f"{cell:.2f}" if isinstance(cell, float) else cell for cell in cells), "|")


def measure(names, seconds):
    hosts = [Host(name) for name in names]
    before = {host: (host.seconds(), host.ticks()) for host in hosts}
    began, samples = time.monotonic(), collections.defaultdict(list)
    for number in range(1, SAMPLES + 1):
        time.sleep(max(0, began + seconds * number / SAMPLES - time.monotonic()))
        for host in hosts:
            samples[host].append((host.memory("Pss:"), host.memory("Pss_Anon:")))
    seconds = time.monotonic() - began
    after = {host: (host.seconds() - before[host][0], host.ticks() - before[host][1]) for host in hosts}

    totals = {}
    for name, host in zip(names, hosts, strict=True):
        used, ticks = after[host]
        pss, anonymous = sorted(samples[host], key=lambda sample: sample[0].total())[SAMPLES // 2]
        totals[name] = (100 * used / seconds, pss.total(), anonymous.total())
        print(f"\n| {name} | % of a core | PSS, MiB | anonymous, MiB |\n|---|--:|--:|--:|")
        for process in sorted(pss):
            if pss[process] >= 1 or ticks[process] / seconds >= 0.02:
                row(process, ticks[process] / seconds, pss[process], float(anonymous[process]))
        row("all processes", ticks.total() / seconds, pss.total(), anonymous.total())

    print(f"\n| {seconds:.0f} s | % of a core, by cgroups | median PSS, MiB | anonymous, MiB |\n|---|--:|--:|--:|")
    for name, figures in totals.items():
        row(name, *figures)
    if {"idle-old", "idle-new"} <= totals.keys():
        pairs = zip(totals["idle-new"], totals["idle-old"], strict=True)
        row(f"ratio to {RELEASE}", *(new / old for new, old in pairs))
    return totals


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--hosts", nargs="+", choices=HOSTS, default=list(HOSTS))
    parser.add_argument("--seconds", type=int, default=900, help="by default one whole cycle of the backups")
    parser.add_argument("--measure-only", action="store_true")
    parser.add_argument("--demo", action="store_true", help="measure the running hosts of `make demo` instead")
    given = parser.parse_args()
    if given.demo:
        measure(list(lab_hosts.DEMO), given.seconds)
        return
    with contextlib.ExitStack() as stack:
        if not given.measure_only:
            for name in given.hosts:
                deploy(stack, name)
            # A kernel may reclaim unused pages of programs, so the hosts must be equally old.
            lab_hosts.docker("restart", "-t", "60", *(f"{support.LAB}-{name}" for name in given.hosts))
            time.sleep(SETTLE_SECONDS)
        measure(given.hosts, given.seconds)


if __name__ == "__main__":
    main()
