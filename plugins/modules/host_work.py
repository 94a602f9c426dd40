#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: host_work
short_description: Tell what work a host waits for, and do it
version_added: 0.2.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Finds packages that can be upgraded, a container engine that runs with older settings or from an older program, and reasons for a reboot. With
    O(state=done) it upgrades and restarts; the reboot is left to M(ansible.builtin.reboot).
  - Containers may stop while it works. C(playbooks/maintenance.yml) takes a host out of service first.
  - What is due follows from the host's state. A run that was killed, in the middle of an upgrade too, is finished by the next.
  - The engine's packages are held at their version (role C(docker)). Here, and only for this module's own upgrade, they are not.
attributes:
  check_mode:
    support: full
    description: Nothing is done, and package lists are taken as they are.
  diff_mode:
    support: none
    description: RV(due) says all there is to show.
  idempotent:
    support: full
    description: A host that waits for nothing is left alone.
  platform:
    support: full
    platforms: debian
    description: The platforms the module runs on.
options:
  state:
    description:
      - V(compared) tells what is due. It refreshes package lists older than an hour, and writes down on the host that a reboot is asked for.
      - V(done) also does it, but for the reboot.
      - V(rebooted) tells what is due although the host has just been rebooted, and remembers the kernel that it should run by now.
    type: str
    choices: [compared, done, rebooted]
    default: compared
  packages:
    description:
      - Packages to upgrade. V(docker) are those of the engine, V(all) are all of the host, the engine's and new kernels included.
      - V(unfinished) are only those that dpkg was interrupted in, as by a power cut. Package lists and the engine are left as they are then.
    type: str
    choices: [none, unfinished, docker, all]
    default: none
  reboot:
    description:
      - V(if_needed) finds a kernel that waits for its reboot, packages that ask for one, and a reboot that was asked for earlier and has not come about.
        A kernel that a reboot has not brought is passed over, with a warning.
      - V(true) asks for a reboot, with O(state=compared). It is due until the host has booted, in later runs too.
      - V(false) finds no reason for a reboot.
    type: str
    choices: ['true', if_needed, 'false']
    default: if_needed
  controller:
    description:
      - C(/etc/machine-id) and C(/proc/sys/kernel/random/boot_id) of the controller, with a comma between them. The host that has both is not rebooted, as
        that would end the run in the middle; a warning says what it waits for.
    type: str
    default: ''
  root:
    description: Directory under which all tiers are stored, and the journal.
    type: path
    default: /srv/platform
"""

EXAMPLES = r"""
- name: See what the host waits for
  novacorrente.platform.host_work:
    packages: docker
  register: host_work

- name: Upgrade the engine
  novacorrente.platform.host_work:
    state: done
    packages: docker
  when: host_work.due.packages
"""

RETURN = r"""
due:
  description: What the host waited for or, with O(state=done), still waits for.
  returned: success
  type: dict
  contains:
    packages:
      description: Upgrades of packages.
      type: list
      elements: str
      sample: ["docker.io 26.1.5 -> 26.1.6"]
    engine:
      description: Services of the engine that must be restarted, with the reason.
      type: list
      elements: str
      sample: ["docker.service has not taken all of its settings"]
    reboot:
      description: Reasons for a reboot.
      type: list
      elements: str
      sample: ["kernel 6.12.41 runs, 6.12.43 is installed"]
time:
  description: The host's clock at the end, in seconds since the epoch. What starts later is new.
  returned: success
  type: float
"""

import glob
import os
import re
import shutil
import tempfile
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, write_file

PREFERENCES = "/etc/apt/preferences.d"
# Written by the role docker: names the engine's packages, and holds them.
ENGINE_HOLD = "60-platform-docker"
ENGINE_PENDING = "/run/platform-docker-restart-pending"
REBOOT_PENDING = "/run/platform-reboot-pending"
REBOOT_REQUIRED = "/run/reboot-required"
# Clones of a machine may share the first, and containers the second.
IDENTITY = ("/etc/machine-id", "/proc/sys/kernel/random/boot_id")
LISTS = ("/var/lib/apt/periodic/update-success-stamp", "/var/lib/apt/lists")
LISTS_AGE = 3600
# Files that dpkg has not merged yet: it was interrupted.
UNFINISHED = "/var/lib/dpkg/updates/[0-9]*"

# Of files that somebody has changed, his version stays.
KEEP = ("--force-confdef", "--force-confold")
# Has apt finish what dpkg was interrupted in, with the packages that it had not come to. None is removed for it.
FINISH = ("install", "--fix-broken", "--no-remove")
# needrestart would restart services on its own, the engine among them.
ENVIRONMENT = {"DEBIAN_FRONTEND": "noninteractive", "NEEDRESTART_SUSPEND": "1", "LC_ALL": "C.UTF-8"}

INSTALL = re.compile(r"^(Inst|Conf) (\S+)(?: \[([^\]]+)\])? \((\S+)", re.MULTILINE)


def upgrades(simulated: str) -> list[str]:
    """What ``apt-get --simulate`` says it would install, and what it would only configure, as an earlier run did not come to it."""
    found: dict[str, str] = {}
    for verb, name, old, new in INSTALL.findall(simulated):
        if verb == "Inst":
            found[name] = f"{name} {old or 'none'} -> {new}"
        else:
            found.setdefault(name, f"{name} {new} is not configured")
    return list(found.values())


def held_packages(preferences: str) -> list[str]:
    """The packages that a file of apt preferences is about."""
    return list(dict.fromkeys(name for line in preferences.splitlines() if line.startswith("Package:") for name in line.split()[1:]))


def newer_kernel(running: str, images: t.Iterable[str]) -> str:
    """The newest installed kernel (``/boot/vmlinuz-<release>``) where it is newer than the running one, else nothing."""

    def order(release: str) -> list[int]:
        # Without the flavour, whose numbers (amd64) say nothing about age.
        return [int(number) for number in re.findall(r"\d+", re.sub(r"-[a-z].*", "", release))]

    newest = max((os.path.basename(image).partition("-")[2] for image in images), key=order, default="")
    return newest if order(newest) > order(running) else ""


def read(path: str) -> str:
    try:
        with open(path, encoding="utf-8", errors="replace") as stream:
            return stream.read()
    except OSError:
        return ""


class Host:
    """The host, as far as its work goes."""

    def __init__(self, module: AnsibleModule, preferences: str) -> None:
        self.module = module
        self.params: dict[str, t.Any] = module.params
        # A copy of the host's apt preferences without the hold.
        self.preferences = preferences

    def due(self) -> dict[str, list[str]]:
        packages = self.packages()
        return {"packages": packages, "engine": [f"{name} {why}" for name, why in self.engine().items()], "reboot": self.reboot(packages)}

    def packages(self) -> list[str]:
        words = self.upgrade_words()
        if glob.glob(UNFINISHED):
            return ["an upgrade was interrupted"]
        return upgrades(self.run(self.apt("--simulate", *words))) if words else []

    def engine(self) -> dict[str, str]:
        """Services of the engine that must be restarted, and why."""
        if self.params["packages"] == "unfinished":
            return {}
        found = {}
        for name in ("containerd.service", "docker.service"):
            _code, out, _err = self.module.run_command(["systemctl", "show", "--property=MainPID", "--value", name])
            pid = out.strip()
            if pid in ("", "0"):
                continue
            if os.readlink(f"/proc/{pid}/exe").endswith(" (deleted)"):
                found[name] = "runs from a program that was replaced"
            elif name == "docker.service" and os.path.exists(ENGINE_PENDING):
                found[name] = "has not taken all of its settings"
        return found

    def reboot(self, packages: list[str]) -> list[str]:
        if self.params["reboot"] == "false":
            return []
        found = []
        # With the work itself it has been written down already, or has come about.
        if os.path.exists(REBOOT_PENDING) or (self.params["reboot"] == "true" and self.params["state"] == "compared"):
            found.append("a reboot was asked for")
        if os.path.exists(REBOOT_REQUIRED):
            names = ", ".join(sorted(set(read(f"{REBOOT_REQUIRED}.pkgs").split())))
            found.append(f"{names or 'a package'} asks for it")
        # A container has its machine's kernel.
        if not os.path.exists("/run/systemd/container"):
            running = os.uname().release
            newer = self.expected(newer_kernel(running, glob.glob("/boot/vmlinuz-*")))
            found += [f"kernel {running} runs, {newer} is installed"] if newer else []
            found += [f"{item.split()[0]} comes with the upgrade" for item in packages if re.match(r"linux-image-\d", item)]
        if found and self.params["controller"] == ",".join(read(path).strip() for path in IDENTITY):
            self.module.warn(f"This playbook runs on the host, which it therefore does not reboot. Do so by hand: {'; '.join(found)}.")
            return []
        return found

    def expected(self, kernel: str) -> str:
        """The kernel where a reboot may bring it, else nothing: a boot loader that is set to an older one brings that each time."""
        missed = os.path.join(self.params["root"], "journal", "missed-kernel")
        if kernel and self.params["state"] == "rebooted" and not self.module.check_mode:
            write_file(missed, TreeFile("missed-kernel", kernel.encode("utf-8")), None)
        elif kernel and self.params["reboot"] == "if_needed" and read(missed) == kernel:
            self.module.warn(f"A reboot has not brought kernel {kernel}, so none is made for it again. With maintenance_reboot=true there is one.")
            return ""
        return kernel

    def refresh(self) -> None:
        """Fetch package lists where they are old."""
        # What is to be finished has been downloaded by those that are there.
        if self.params["packages"] == "unfinished":
            return
        fetched = max((os.stat(path).st_mtime for path in LISTS if os.path.exists(path)), default=0.0)
        if self.upgrade_words() and time.time() - fetched > LISTS_AGE:
            self.run(self.apt("update"))

    def work(self) -> None:
        if glob.glob(UNFINISHED):
            # Until then apt refuses to work. Where dpkg fails, as for a dependency that is not there yet or another one's lock, apt goes on or says why not.
            self.module.run_command(["dpkg", *KEEP, "--configure", "--pending"], environ_update=ENVIRONMENT)
            self.run(self.apt(*FINISH))
        if self.packages():
            self.run(self.apt(*self.upgrade_words()))
        # An upgrade may have restarted it already.
        for service in self.engine():
            self.run(["systemctl", "restart", service])

    def upgrade_words(self) -> list[str]:
        """What ``apt-get`` is asked for; nothing where no package is to be upgraded."""
        if self.params["packages"] == "unfinished":
            return [*FINISH]
        if self.params["packages"] == "all":
            return ["upgrade", "--with-new-pkgs"]
        if self.params["packages"] == "docker":
            names = held_packages(read(os.path.join(PREFERENCES, ENGINE_HOLD)))
            return ["install", "--only-upgrade", *self.installed(names)] if names else []
        return []

    def installed(self, names: list[str]) -> list[str]:
        _code, out, _err = self.module.run_command(["dpkg-query", "--show", "--showformat", "${db:Status-Status} ${Package}\n", *names])
        return [line.split()[1] for line in out.splitlines() if line.startswith("installed ")]

    def apt(self, *words: str) -> list[str]:
        options = [f"Dir::Etc::PreferencesParts={self.preferences}", "DPkg::Lock::Timeout=120", *(f"Dpkg::Options::={word}" for word in KEEP)]
        return ["apt-get", "--yes", "--quiet", "--no-install-recommends", *(word for option in options for word in ("-o", option)), *words]

    def run(self, words: list[str]) -> str:
        code, out, err = self.module.run_command(words, environ_update=ENVIRONMENT)
        if code != 0:
            self.module.fail_json(msg=f"{words[0]} {words[-1]} ended with {code}: {(err or out).strip()[-2000:]}")
        return str(out)


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["compared", "done", "rebooted"], "default": "compared"},
            "packages": {"type": "str", "choices": ["none", "unfinished", "docker", "all"], "default": "none"},
            "reboot": {"type": "str", "choices": ["true", "if_needed", "false"], "default": "if_needed"},
            "controller": {"type": "str", "default": ""},
            "root": {"type": "path", "default": "/srv/platform"},
        },
        supports_check_mode=True,
    )
    journal = Journal(module.params["root"])
    if not module.check_mode:
        journal.claim()
    with tempfile.TemporaryDirectory() as preferences:
        for path in glob.glob(os.path.join(PREFERENCES, "*")):
            if os.path.basename(path) != ENGINE_HOLD and os.path.isfile(path):
                shutil.copy(path, preferences)
        host = Host(module, preferences)
        if not module.check_mode:
            host.refresh()
        before = due = host.due()
        works = module.params["state"] == "done" and bool(due["packages"] or due["engine"])
        if not module.check_mode and works:
            host.work()
            due = host.due()
            journal.note("maintained", packages=before["packages"], engine=before["engine"])
    module.exit_json(changed=works, due=due, time=time.time())


if __name__ == "__main__":
    main()
