# SPDX-License-Identifier: GPL-3.0-or-later
"""What site.yml has to create first in an inventory with platform_make_missing, and whether it can."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ansible.errors import AnsibleError

from ...module_utils._base.files import text_of
from .._apps.load import Inventory, survey
from .._base.values import plain
from .._catalog.catalog import Catalog, managed_hosts
from .._secrets.files import SOPS_FILE, VAULT_FILE, VaultFile
from .._secrets.password import Passwords, refuse_lab_password
from .._validation.wording import listing, quantity
from . import images
from .deployed_secrets import required_secrets
from .locking import arguments_of, lock_images


@dataclasses.dataclass(frozen=True)
class Missing:
    """``images`` have to be resolved or built. The lock file may also change without one.

    The inventory ``is_complete`` if it could be deployed as it is, with earlier builds.
    """

    secrets: t.Sequence[str] = ()
    images: t.Sequence[str] = ()
    changes_lock: bool = False
    is_complete: bool = True

    def work(self) -> str:
        parts = []
        if self.secrets:
            parts.append(f"create {quantity(len(self.secrets), 'secret')} in {VAULT_FILE} ({', '.join(self.secrets)})")
        if self.images:
            parts.append(f"build or resolve the images {listing(self.images)} for {images.LOCK_FILE}")
        elif self.changes_lock:
            parts.append(f"update {images.LOCK_FILE}")
        return ", and ".join(parts)


def whole_catalog(inventory: Inventory) -> Catalog:
    """Also with the tiers that only lack their images. Raises Problem."""
    return survey(inventory, all_images=True)[0]


def hosts_to_ask(inventory: Inventory) -> list[str]:
    return list(managed_hosts(whole_catalog(inventory), inventory.groups))


def missing_secrets(inventory: Inventory) -> list[str]:
    """One that any host has is not missing, whatever its value. Validation checks that."""
    names = required_secrets(whole_catalog(inventory))
    for host in inventory.groups["all"]:
        names.difference_update(inventory.variables["hostvars"].raw_get(host))
    return sorted(names)


def find_missing(inventory: Inventory) -> Missing:
    """``inventory`` has the defaults of the role registry. It writes nothing. Raises ImageError, OSError, Problem."""
    secrets, arguments = missing_secrets(inventory), arguments_of(inventory)
    path = os.path.join(arguments["inventory"], images.LOCK_FILE)
    references = images.locked_in(text_of(path), path, arguments["registry"])[1]
    in_use = plain(inventory.value("platform_images", {}))
    # An inventory may name all images itself.
    if in_use and in_use != references:
        return Missing(secrets, is_complete=not secrets)
    arguments["update"] = plain(inventory.value("images_update", []))
    arguments["application"] = plain(inventory.value("deploy_app", ""))
    found = lock_images(inventory, arguments, dry=True)
    is_complete = not secrets and set(found["resolved"]) <= set(references)
    return Missing(secrets, found["resolved"], found["changed"], is_complete)


def job_refusal(missing: Missing, environment: t.Mapping[str, str]) -> str:
    """A job's clone of the project is deleted at its end."""
    if environment.get("AWX_PRIVATE_DATA_DIR"):
        job = "an AWX job"
    elif environment.get("CI", "").lower() not in ("", "0", "false"):
        job = "a CI job (the variable CI is set)"
    else:
        return ""
    if not missing.work():
        return ""
    return (
        f"This run would have to {missing.work()}. It is {job}, which cannot keep these files. "
        "Run site.yml on your own machine, commit the files, and start the job again."
    )


def check_directory(directory: str) -> None:
    """Raises AnsibleError if new files in group_vars/all would not be read, or would hide another one."""
    if not directory:
        raise AnsibleError("The inventory has no directory. Give a file or a directory after -i.")
    for ending in ("", ".yml", ".yaml", ".json"):
        if os.path.isfile(path := os.path.join(directory, "group_vars", f"all{ending}")):
            raise AnsibleError(f"The directory group_vars/all would hide {path}. Move it to group_vars/all/main.yml.")


def check_vault(directory: str, secrets: t.Sequence[str], loader: t.Any) -> None:
    """Raises AnsibleError if the ``secrets`` cannot be stored under a password of the user's."""
    path, passwords = os.path.join(directory, VAULT_FILE), Passwords.of_run(loader)
    if os.path.exists(os.path.join(directory, SOPS_FILE)):
        raise AnsibleError(f"{SOPS_FILE} lacks {listing(secrets)}. Add each with `corrente secrets set NAME`.")
    if not os.path.lexists(path):
        refuse_lab_password(directory, passwords.for_new_vault())
    elif not passwords.is_own(VaultFile(path, loader).password()):
        cause = f"{path} is encrypted with the lab's password, or with the one that stands for none."
        raise AnsibleError(f"{cause} Change it with `ansible-vault rekey`, and set PLATFORM_VAULT_PASSWORD_FILE.")
