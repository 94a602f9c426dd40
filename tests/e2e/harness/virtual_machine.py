# SPDX-License-Identifier: GPL-3.0-or-later
"""A Debian 13 virtual machine under QEMU on the lab's network, with 1 processor and 2 GiB. Making its disk and its network device needs root."""

from __future__ import annotations

import contextlib
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import tempfile
import time

from plays import write_files

from harness import support
from harness.app_images import PROXIES, run

ADDRESS, GATEWAY, BRIDGE, DEVICE = "198.18.0.85", "198.18.0.1", "nc-lab", "nc-vm"
MIRROR = "deb.debian.org"
DOCKERFILE = pathlib.Path(__file__).parents[1] / "vm" / "disk" / "Dockerfile"
CPUS, MEMORY_MIB = 1, 2048
TRIAL_SECONDS, BOOT_SECONDS = 30, 900
KVM = ["-accel", "kvm", "-cpu", "host"]
# Emulated vector instructions are slower than the plain code that libraries take without them.
EMULATION = ["-accel", "tcg,tb-size=1024", "-cpu", "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt,+cx16,+rdtscp"]
# The last three save an emulator time.
KERNEL_OPTIONS = "root=/dev/vda ro console=ttyS0 mitigations=off init_on_alloc=0 norandmaps"


def build_image() -> str:
    """The root file system as an image, from the engine's cache if nothing has changed."""
    tag, base = f"{support.LAB}/e2e-vm", f"{support.LAB}/debian:trixie-slim"
    text = DOCKERFILE.read_text()
    if run("docker", "images", "--quiet", base):
        text = text.replace("FROM debian:trixie-slim", f"FROM {base}")
    proxies = [f"--build-arg={name}" for name in PROXIES if name in os.environ]
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "Dockerfile").write_text(text)
        run("docker", "build", "--network=host", "--force-rm", f"--tag={tag}", "--label=novacorrente_lab_inputs=e2e", *proxies, folder)
    return tag


class VirtualMachine:
    """All that it has is stored in ``folder``, so that a later session can go on with it."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder, self.disk, self.key, self.console = folder, folder / "disk.raw", folder / "key", folder / "console.log"

    def create(self) -> None:
        """A disk on which root logs in with ``key``."""
        shutil.rmtree(self.folder, ignore_errors=True)
        root = self.folder / "root"
        root.mkdir(parents=True)
        container = run("docker", "create", build_image()).strip()
        try:
            run("bash", "-o", "pipefail", "-c", 'docker export "$0" | tar -x --numeric-owner -C "$1"', container, str(root))
        finally:
            run("docker", "rm", container)
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(self.key))
        run("ssh-keygen", "-A", "-f", str(root))
        for name in (".dockerenv", "etc/resolv.conf"):
            (root / name).unlink()
        (root / "etc/resolv.conf").symlink_to("../run/systemd/resolve/stub-resolv.conf")
        files = {
            "etc/hostname": "vm\n",
            "etc/hosts": f"127.0.0.1 localhost vm\n{socket.gethostbyname(MIRROR)} {MIRROR}\n",
            "etc/systemd/network/lab.network": f"[Match]\nName=en*\n[Link]\nMTUBytes=1400\n[Network]\nAddress={ADDRESS}/24\nGateway={GATEWAY}\n",
            "root/.ssh/authorized_keys": self.key.with_suffix(".pub").read_text(),
        }
        write_files(root, files)
        shutil.copy(support.REPO / "tests/images/lab-host/shared_runc.py", root / "usr/local/sbin")
        shutil.copy(support.REPO / "tests/images/lab-host/shared-runc.service", root / "etc/systemd/system")
        (root / "etc/systemd/system/multi-user.target.wants/shared-runc.service").symlink_to("../shared-runc.service")
        # As on the lab's hosts, Python keeps what it compiles of Ansible's modules.
        for name in ("lab_bytecode.py", "lab_bytecode.pth"):
            shutil.copy(support.REPO / "tests/images/lab-host" / name, root / "usr/lib/python3/dist-packages")
        (root / "var/cache/lab-bytecode").mkdir(mode=0o700)
        for name in ("vmlinuz", "initrd.img"):
            shutil.copy(root / name, self.folder / name)
        partial = self.disk.with_suffix(".partial")
        run("mke2fs", "-q", "-t", "ext4", "-E", "lazy_itable_init=0", "-d", str(root), str(partial), "20G")
        shutil.rmtree(root)
        partial.rename(self.disk)

    def process(self) -> int | None:
        """The id of QEMU, if it runs."""
        with contextlib.suppress(OSError, ValueError):
            number = int((self.folder / "pid").read_text())
            if str(self.disk) in pathlib.Path(f"/proc/{number}/cmdline").read_text():
                return number
        return None

    def launch(self, accelerator: list[str]) -> None:
        assert pathlib.Path("/sys/class/net", BRIDGE).exists(), "The lab has no network. Run make lab."
        if not pathlib.Path("/sys/class/net", DEVICE).exists():
            run("ip", "tuntap", "add", DEVICE, "mode", "tap")
        run("ip", "link", "set", DEVICE, "master", BRIDGE, "up")
        words = ["qemu-system-x86_64", *accelerator, "-machine", "q35", "-smp", str(CPUS), "-m", str(MEMORY_MIB), "-nodefaults", "-display", "none"]
        words += ["-kernel", f"{self.folder}/vmlinuz", "-initrd", f"{self.folder}/initrd.img", "-append", KERNEL_OPTIONS]
        # What the guest has flushed outlives QEMU, and what it has not is lost with it.
        words += ["-drive", f"file={self.disk},format=raw,if=virtio,cache=unsafe", "-device", "virtio-rng-pci"]
        words += ["-netdev", f"tap,id=lab,ifname={DEVICE},script=no,downscript=no", "-device", "virtio-net-pci,netdev=lab,romfile="]
        run(*words, "-serial", f"file:{self.console}", "-pidfile", f"{self.folder}/pid", "-daemonize")

    def emulated(self) -> bool:
        """KVM can open and still stall the guest, as it does in some nested machines. So a trial boot decides, once."""
        verdict = self.folder / "accelerator"
        if not verdict.exists():
            try:
                self.launch(KVM)
                works = answers_within(TRIAL_SECONDS)
            except AssertionError:
                works = False
            self.cut_power()
            verdict.write_text("kvm" if works else "tcg")
        return verdict.read_text() == "tcg"

    def start(self) -> None:
        if self.process() is None:
            self.launch(EMULATION if self.emulated() else KVM)
        assert answers_within(BOOT_SECONDS), f"SSH does not answer. The console: {self.console.read_text(errors='replace')[-3000:]}"

    def cut_power(self) -> None:
        if (number := self.process()) is not None:
            os.kill(number, signal.SIGKILL)
        while self.process() is not None:
            time.sleep(0.2)
        # The kernel closes the devices of the process a moment later.
        time.sleep(2)

    def remove(self) -> None:
        self.cut_power()
        if pathlib.Path("/sys/class/net", DEVICE).exists():
            run("ip", "link", "delete", DEVICE)
        shutil.rmtree(self.folder, ignore_errors=True)

    def ssh(self, user: str, command: str) -> subprocess.CompletedProcess[str]:
        options = ["BatchMode=yes", "IdentitiesOnly=yes", "ConnectTimeout=120", "StrictHostKeyChecking=accept-new", f"UserKnownHostsFile={self.folder}/known"]
        words = ["ssh", "-F", "/dev/null", "-i", str(self.key), *(f"-o{option}" for option in options), f"{user}@{ADDRESS}", command]
        return subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=BOOT_SECONDS, check=False)


def answers_within(seconds: float) -> bool:
    """Whether the SSH server greets."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with contextlib.suppress(OSError), socket.create_connection((ADDRESS, 22), 5) as connection:
            if connection.recv(4) == b"SSH-":
                return True
        time.sleep(3)
    return False
