# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repositories in S3 and their keys, the escrow, and where the backups are stored.

Private to this collection.
"""

from __future__ import annotations

import re
import shutil
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image, spec, volumes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import place as backup_place
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

KEYS = ("backup_s3_access_key", "backup_s3_secret_key")
PLACE = re.compile(r"s3:https?://[^/@\s]+/[^/\s]+\S*")


def check_backup(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    for host in members:
        values = hosts[host]
        if not values.get("backup_escrow_recipient"):
            findings.add(
                "BACKUP_NO_ESCROW",
                "Nothing is in escrow, so a recovery needs a clone of the project and the vault's password.",
                host,
                variable="backup_escrow_recipient",
                value="none",
                accepted="the public key of a pair that age-keygen made",
                fix="Make a pair by age-keygen, keep it where none of the hosts is, and add its public key to group_vars/all/main.yml.",
            )
        elif not shutil.which("age"):
            findings.add(
                "BACKUP_NO_AGE",
                "The controller has no program age, which encrypts what goes into escrow.",
                host,
                variable="backup_escrow_recipient",
                value=show(values["backup_escrow_recipient"]),
                accepted="a public key, and age on the controller",
                fix="Install age on the controller. For AWX and ansible-navigator, rebuild the image: execution-environment.yml has it.",
            )
        check_retention(findings, host, values.get("backup_keep"))
        places = [str(place) for place in values.get("backup_extra_repositories") or [] if str(place).startswith("s3:")]
        for place in places:
            if not PLACE.fullmatch(place):
                findings.add(
                    "BACKUP_S3",
                    f"{show(place)} names no bucket of S3.",
                    host,
                    variable="backup_extra_repositories",
                    value=show(place),
                    accepted="s3:https://host:port/bucket, or a path in the bucket",
                    fix="Change backup_extra_repositories where the inventory sets it.",
                )
        for key in KEYS if places else ():
            if not values.get(key):
                findings.add(
                    "BACKUP_S3",
                    f"The repository {places[0]} is in S3, and {key} is not set.",
                    host,
                    variable=key,
                    value="undefined",
                    accepted="the key of a user who may write to the bucket",
                    fix=f"Run `corrente secrets set {key}`, or add it to group_vars/all/vault.yml.",
                )


def check_retention(findings: Findings, host: str, keep: t.Any) -> None:
    for key in ("monthly_days", "yearly_days"):
        if isinstance(keep, t.Mapping) and str(keep.get(key)).startswith("-"):
            findings.add(
                "BACKUP_KEEP",
                f"backup_keep.{key} is negative.",
                host,
                variable=f"backup_keep.{key}",
                value=show(keep[key]),
                accepted="a number of days, or 0 for none",
                fix="To keep backups without a limit, set a large number such as 36500.",
            )


def has_backed_up_volume(name: str, inventory: Inventory) -> bool:
    """The image's own volumes count if validation has asked its registry."""
    app, _problems = spec.parse(name, inventory.application(name, spec.KEYS))
    if app["kubernetes"]:
        return False
    config = image.resolved(app["image"], run_directory()) if app["image"] else None
    found = {**volumes.of_image(app, config.volumes if config else ()), **app["volumes"]}
    return any(volume.get("backup", True) and volume["from"] in ("", name) for volume in found.values())


def check_backup_place(findings: Findings, catalog: Catalog, hosts: Hosts, view: t.Callable[[str], Inventory]) -> None:
    if "backup" not in catalog:
        return
    host = catalog["backup"]["hosts"][0]
    repositories = hosts[host].get("backup_extra_repositories") or []
    with_volumes = [name for name in view(host).applications() if has_backed_up_volume(name, view(host))]
    if isinstance(repositories, list) and (warning := backup_place.warning_of(catalog, repositories, with_volumes)):
        findings.add(
            "BACKUP_SAME_HOST",
            warning,
            host,
            variable="backup_extra_repositories",
            value=show(repositories),
            accepted="a repository outside the platform, or another host in the group backup",
            fix=backup_place.FIX,
        )
