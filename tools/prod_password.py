# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the password of prod's vault, unless there is a password or a vault already. It is never printed."""

from __future__ import annotations

import contextlib
import os
import pathlib
import secrets
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
VARIABLE = "PLATFORM_VAULT_PASSWORD_FILE"
FILE_NAME = ".prod-vault-password"
LAB_FILE = ".lab/vault-password"
VAULT = "inventories/prod/group_vars/all/vault.yml"


class Failure(Exception):
    """What is wrong with the password's file, and what to do."""


def create(file: pathlib.Path) -> None:
    """Write a random password with mode 0600. The file appears complete, and never replaces another."""
    with tempfile.NamedTemporaryFile("w", dir=file.parent, prefix=f"{file.name}.") as draft:
        draft.write(f"{secrets.token_urlsafe(32)}\n")
        draft.flush()
        os.fsync(draft.fileno())
        with contextlib.suppress(FileExistsError):
            os.link(draft.name, file)
            print(f"  Created the vault's password in {file}.")
            print("  Keep a copy in a password manager. Without it, the platform's secrets cannot be read.")
    folder = os.open(file.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def check(file: pathlib.Path) -> None:
    """Raise Failure unless the file has a password."""
    if not file.is_file() or not file.read_bytes().strip():
        raise Failure(f"{file} has no password. Put the vault's password into it, or remove it if there is no vault.")


def ensure() -> None:
    """Leave a file of the user's choice as it is. Create the default one, or make it private."""
    file, named = pathlib.Path.home() / FILE_NAME, os.environ.get(VARIABLE, "")
    if named and not named.endswith(LAB_FILE) and pathlib.Path(named) != file:
        if not os.path.exists(named):
            raise Failure(f"{VARIABLE} names {named}, which does not exist. Correct the variable, or unset it.")
        check(pathlib.Path(named))
        print(f"  The vault's password is in {named}, as {VARIABLE} says.")
        return
    if not os.path.lexists(file):
        if os.path.lexists(ROOT / VAULT):
            raise Failure(
                f"The tools are installed, but the password of {VAULT} is missing.\n"
                f"Put your team's password into {file}, and run tools/install.sh again.\n"
                f"If it is in another file, name that in {VARIABLE}."
            )
        create(file)
    else:
        print(f"  Keeping the vault's password in {file}.")
    check(file)
    if file.stat().st_mode & 0o077:
        file.chmod(0o600)
        print(f"  Other users had access to {file}. Its mode is now 0600.")


if __name__ == "__main__":
    try:
        ensure()
    except (Failure, OSError) as error:
        sys.exit(f"\n{error}")
