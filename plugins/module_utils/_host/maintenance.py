# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Updates a host's packages, and tells whether it needs a reboot."""

from __future__ import annotations

import glob
import os
import re
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._base.files import text_of
from .._base.tree import TreeFile, write_file
from .kernels import IMAGES, newer_kernel, refusal

PREFERENCES = "/etc/apt/preferences.d"
# Written by the role docker: names the engine's packages, and holds them.
ENGINE_HOLD = "60-platform-docker"
ENGINE_PENDING = "/run/platform-docker-restart-pending"
REBOOT_PENDING = "/run/platform-reboot-pending"
REBOOT_REQUIRED = "/run/reboot-required"
# A container has its machine's kernel.
CONTAINER = "/run/systemd/container"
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


def are_lists_older(seconds: float) -> bool:
    fetched = max((os.stat(path).st_mtime for path in LISTS if os.path.exists(path)), default=0.0)
    return time.time() - fetched > seconds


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
            names = ", ".join(sorted(set(text_of(f"{REBOOT_REQUIRED}.pkgs").split())))
            found.append(f"{names or 'a package'} asks for it")
        if not os.path.exists(CONTAINER):
            running = os.uname().release
            newer = self.expected(newer_kernel(running, glob.glob(IMAGES)))
            found += [f"kernel {running} runs, {newer} is installed"] if newer else []
            found += [f"{item.split()[0]} comes with the upgrade" for item in packages if re.match(r"linux-image-\d", item)]
        if found and self.params["controller"] == ",".join(text_of(path).strip() for path in IDENTITY):
            self.module.warn(f"This playbook runs on the host, which it therefore does not reboot. Do so by hand: {'; '.join(found)}.")
            return []
        return found

    def check_kernel(self, due: dict[str, list[str]]) -> None:
        """Fails if the work would leave the host with a kernel on which its MongoDB does not start."""
        if os.path.exists(CONTAINER):
            return
        reboots, mongodb = bool(due["reboot"]), self.params["mongodb_version"]
        if cause := refusal(os.uname().release, glob.glob(IMAGES), due["packages"], reboots, mongodb):
            self.module.fail_json(msg=cause)

    def expected(self, kernel: str) -> str:
        """The kernel where a reboot may bring it, else nothing: a boot loader that is set to an older one brings that each time."""
        missed = os.path.join(self.params["root"], "journal", "missed-kernel")
        if kernel and self.params["state"] == "rebooted" and not self.module.check_mode:
            write_file(missed, TreeFile("missed-kernel", kernel.encode("utf-8")), None)
        elif kernel and self.params["reboot"] == "if_needed" and text_of(missed) == kernel:
            self.module.warn(f"A reboot has not brought kernel {kernel}, so none is made for it again. With maintenance_reboot=true there is one.")
            return ""
        return kernel

    def refresh(self) -> None:
        """Fetch package lists where they are old."""
        # What is to be finished has been downloaded by those that are there.
        if self.params["packages"] == "unfinished":
            return
        if self.upgrade_words() and are_lists_older(LISTS_AGE):
            self.run(self.apt("update"))

    def download(self) -> None:
        # apt refuses to work until `work` has finished an interrupted upgrade.
        if not glob.glob(UNFINISHED):
            self.run(self.apt("--download-only", *self.upgrade_words()))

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
            names = held_packages(text_of(os.path.join(PREFERENCES, ENGINE_HOLD)))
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
