# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed command, run by a user who has no root, no Docker, no skopeo and no /proc. Setting it up needs root."""

import pathlib
import shutil
import subprocess

from plays import write_files

from harness.installed import Installed

USER = 60123
# Beside Python, Git and SSH, only the POSIX programs that Ansible starts.
PROGRAMS = "git ssh ssh-add ssh-keygen sftp scp sh cat chmod env mkdir rm sleep uname"
ENTER = f"""set -e
mount --bind "$HOME/../passwd" /etc/passwd
mount -t tmpfs none /proc
exec setpriv --reuid={USER} --regid={USER} --clear-groups --no-new-privs env PATH="$HOME/../programs" "$@"
"""


class Laptop(Installed):
    def __init__(self, project):
        # Another Python may be in a private directory.
        project.machine.python = "/usr/bin/python3"
        super().__init__(project, {"prod": "wheel"})
        outside, self.home = self.machine.home, self.machine.home / "user"
        outside.chmod(0o755)
        key = pathlib.Path(self.variables["ANSIBLE_PRIVATE_KEY_FILE"]).read_text()
        write_files(outside, {"passwd": f"ana:x:{USER}:{USER}::{self.home}:/bin/sh\n", "user/.ssh/id_ed25519": key})
        write_files(outside, {".gitconfig": "[safe]\ndirectory = *\n"})
        (self.home / ".ssh/id_ed25519").chmod(0o600)
        shutil.rmtree(outside / "programs", ignore_errors=True)
        (outside / "programs").mkdir()
        for name in PROGRAMS.split():
            (outside / "programs" / name).symlink_to(shutil.which(name))
        self.variables = {"HOME": str(self.home), "USER": "ana", "LANG": "C.UTF-8", "PATH": "/usr/bin:/bin"}

    def words(self, *words, environment="prod"):
        # The test has written files as root.
        owned = self.home, self.directory, *self.machine.home.glob("progress.jsonl")
        subprocess.run(["chown", "-R", f"{USER}:{USER}", *owned], check=True)
        return ["unshare", "--mount", "sh", "-c", ENTER, "sh", *super().words(*words, environment=environment)]
