# SPDX-License-Identifier: GPL-3.0-or-later
"""An owner's laptop with a new clone, and three rented servers. All four are stock Debian 13."""

from __future__ import annotations

import re
import shlex
import subprocess
import tempfile
import time

from harness import demo, internet, lab_hosts, prod_copy, support
from harness.lab_hosts import docker

SERVERS = {"rented1": 211, "rented2": 212, "rented3": 213}
LAPTOP = {"laptop": 210}
MACHINES = {**LAPTOP, **SERVERS}
ADDRESSES = {f"node{name[-1]}": f"198.18.0.{number}" for name, number in SERVERS.items()}
DOMAIN = "data.example.test"
USER, CLONE = "operator", "/home/operator/platform"
HOSTS_FILE = "inventories/prod/hosts.yml"
ACCESS = support.REPO / ".lab" / "rented-hosts"
LOG = support.OUTPUT / "shipped.log"


def container(name: str) -> str:
    """``name`` is laptop, or a host of the inventory."""
    return f"{support.LAB}-{name.replace('node', 'rented')}"


def as_root(name: str, command: str) -> str:
    """Runs a command at a machine's console."""
    return docker("exec", container(name), "sh", "-c", command, timeout=600)


def typed(command: str, given: str = "", succeeds: bool = True) -> support.Run:
    """Runs a command in the owner's login shell, in the clone and with its .cache/env once these exist."""
    script = f"exec 2>&1; umask 077; cd; cd {CLONE} 2>/dev/null; [ ! -e .cache/env ] || . .cache/env; {command}"
    words = ["docker", "exec", "--interactive", f"--user={USER}", f"--env=USER={USER}", container("laptop")]
    began = time.monotonic()
    with LOG.open("a+") as log:
        print(f"$ {command}", file=log, flush=True)
        start = log.tell()
        done = subprocess.run([*words, "bash", "-lc", script], input=given, text=True, stdout=log, timeout=3600)
        log.seek(start)
        run = support.Run(done.returncode, log.read(), time.monotonic() - began)
        print(f"({run.seconds:.0f} s)", file=log)
    assert (run.code == 0) == succeeds, f"{command}: {run.text[-4000:]}"
    return run


def secret(name: str) -> str:
    """Reads the vault as the manual says, and past the log."""
    view = f"cd {CLONE}; . .cache/env; {demo.SHOW_PASSWORD.replace('api_admin_password', name)}"
    shown = docker("exec", f"--user={USER}", container("laptop"), "bash", "-lc", view)
    return re.findall(rf"{name}\"?: ['\"]?([^'\"\n]+)", shown)[0]


def create() -> None:
    """Starts the lab's internet, the laptop with a clone, and the servers."""
    remove()
    LOG.parent.mkdir(exist_ok=True)
    LOG.write_text("")
    lab_hosts.shut_down_shared()
    lab_hosts.add(LAPTOP, ACCESS, "stock")
    internet.start({DOMAIN: [internet.BALANCER]})
    internet.fill_docker_hub()
    internet.connect(container("laptop"))
    typed("sudo apt-get update -qq && sudo apt-get install -qq git >/dev/null 2>&1")
    typed("ssh-keygen -q -N '' -t ed25519 -f ~/.ssh/id_ed25519")
    clone()
    rent_servers()


def rent_servers() -> None:
    """Replaces the servers by new ones. They have only root, with the laptop's key, and the owner logs in once."""
    lab_hosts.remove(SERVERS)
    lab_hosts.add(SERVERS, ACCESS, "stock")
    key = typed("rm -rf ~/.ssh/known_hosts ~/.ansible/cp; cat ~/.ssh/id_ed25519.pub").text
    for name, address in ADDRESSES.items():
        internet.connect(container(name))
        as_root(name, f"rm /etc/sudoers.d/{USER} && SUDO_FORCE_REMOVE=yes dpkg --purge sudo")
        as_root(name, f"mkdir -p /root/.ssh && echo {shlex.quote(key)} > /root/.ssh/authorized_keys")
        typed(f"ssh -o StrictHostKeyChecking=accept-new root@{address} true")


def clone() -> None:
    """Clones the commit that is checked out. Changes that are not committed are not shipped."""
    with tempfile.NamedTemporaryFile(suffix=".bundle") as bundle:
        subprocess.run(["git", "bundle", "create", "--quiet", bundle.name, "HEAD"], cwd=support.REPO, check=True)
        docker("cp", bundle.name, f"{container('laptop')}:/srv/platform.bundle")
    as_root("laptop", "chmod 644 /srv/platform.bundle")
    typed(f"git -c advice.detachedHead=false -c init.defaultBranch=main clone --quiet /srv/platform.bundle {CLONE}")


def edit_hosts(*replacements: tuple[str, str]) -> None:
    """Writes hosts.yml as it is shipped, with the addresses, the domain, the terms and these edits."""
    text = docker("exec", f"--user={USER}", container("laptop"), "git", "-C", CLONE, "show", f"HEAD:{HOSTS_FILE}")
    edits = [("ansible_host: change-me", f"ansible_host: {address}") for address in ADDRESSES.values()]
    edits += [("domain: change-me", f"domain: {DOMAIN}"), ("terms_agreed: false", "terms_agreed: true")]
    for old, new in [*edits, *replacements]:
        assert old in text, old
        text = text.replace(old, new, 1)
    typed(f"cat > {HOSTS_FILE}", text)


def add_container_limits() -> None:
    """Lays the only settings over the inventory: those that hosts need because they are containers."""
    lines = [f"{name}: {value}\n" for name, value in prod_copy.CONTAINER_LIMITS.items()]
    typed(f"cat > inventories/prod/{prod_copy.OVERLAY}", "".join(lines))


def cut_power(name: str) -> None:
    docker("kill", container(name))


def boot(name: str) -> None:
    docker("start", container(name))


def remove() -> None:
    lab_hosts.remove(MACHINES)
    internet.remove()
