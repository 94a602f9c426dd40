# SPDX-License-Identifier: GPL-3.0-or-later
"""The login on the new server that the old one uses. It can run only this program, and forward connections."""

from __future__ import annotations

import pathlib
import pwd

from ...plugins.module_utils._base import files
from .link import USER
from .system import run

COMMAND = "/usr/local/sbin/platform-move answer"
KEYS = pathlib.Path("/etc/ssh/platform-move.keys")
SUDOERS = pathlib.Path("/etc/sudoers.d/62-platform-move")
SSHD = pathlib.Path("/etc/ssh/sshd_config.d/95-platform-move.conf")
SSHD_SETTINGS = f"""Match User {USER}
  AllowUsers {USER}
  AuthorizedKeysFile {KEYS}
  AllowTcpForwarding local
  AllowStreamLocalForwarding local
  Banner none
  ForceCommand sudo -n {COMMAND} "$SSH_ORIGINAL_COMMAND"
"""


def exists() -> bool:
    return any(user.pw_name == USER for user in pwd.getpwall())


def create(key: str, group: int) -> None:
    """``group`` may use the socket of the edge's HAProxy."""
    if not exists():
        run("groupadd", "--force", "--non-unique", f"--gid={group}", USER)
        run("useradd", "--system", f"--gid={USER}", "--home-dir=/", "--shell=/bin/sh", "--password=*", USER)
    with files.replaced(SUDOERS, mode=0o440) as stream:
        stream.write(f"{USER} ALL=(root) NOPASSWD: {COMMAND} *\n".encode())
    files.write(KEYS, f"restrict,port-forwarding {key}\n")
    files.write(SSHD, SSHD_SETTINGS)
    run("systemctl", "try-reload-or-restart", "ssh.service")


def remove() -> None:
    for file in (KEYS, SUDOERS, SSHD):
        file.unlink(missing_ok=True)
    if exists():
        run("pkill", "--uid", USER, accepted=(0, 1))
        run("userdel", "--force", USER)


def host_keys() -> list[str]:
    return [file.read_text(encoding="utf-8").strip() for file in sorted(SSHD.parents[1].glob("ssh_host_*_key.pub"))]
