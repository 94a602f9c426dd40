# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how soon `corrente` answers, beside plain SSH and Ansible's ping. Its cache and its connections are warm."""

import statistics
import subprocess
import time

from harness import one_host

RUNS = 7


def seconds(shop, words, first_line):
    began = time.monotonic()
    with subprocess.Popen(words, cwd=shop.directory, env=shop.variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        process.stdout.readline()
        answered = time.monotonic()
        rest = process.stdout.read()
    assert process.returncode == 0, rest
    return (answered if first_line else time.monotonic()) - began


def measure(shop):
    programs = shop.programs["prod"].resolve().parent
    container = shop.site.container_of("web")
    ssh = ["ssh", "-i", shop.variables["ANSIBLE_PRIVATE_KEY_FILE"], "-oUserKnownHostsFile=inventories/prod/.known_hosts", "-oLogLevel=ERROR"]
    shared = ["-oControlMaster=auto", "-oControlPersist=20", f"-oControlPath={shop.machine.home}/bench"]
    docker = [f"operator@{shop.project.addresses[0]}", "sudo", "docker", "logs", "--tail=100", container]
    rows = {
        "--help, beside Python's start": (shop.words("--help"), [programs / "python", "-c", ""], False),
        "first log line, beside a new SSH connection": (shop.words("logs", "web"), [*ssh, *docker], True),
        "first log line, beside an open one": (shop.words("logs", "web"), [*ssh, *shared, *docker], True),
        "status, beside a ping": (shop.words("status"), [programs / "ansible", "all", "-i", "inventories/prod", "-m", "ping"], False),
    }
    for name, (*commands, first_line) in rows.items():
        pairs = [[seconds(shop, words, first_line) for words in commands] for _run in range(RUNS + 1)]
        own, floor = map(statistics.median, zip(*pairs[1:], strict=True))
        print(f"{name}: {own:.2f} s, {floor:.2f} s, ratio {own / floor:.1f}")


if __name__ == "__main__":
    with one_host.running() as site:
        measure(site)
