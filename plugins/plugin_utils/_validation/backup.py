# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repositories in S3 and their keys, and the escrow.

Private to this collection.
"""

from __future__ import annotations

import re
import shutil
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

KEYS = ("backup_s3_access_key", "backup_s3_secret_key")
PLACE = re.compile(r"s3:https?://[^/@\s]+/[^/\s]+\S*")


def check_backup(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    for host in members:
        values = hosts[host]
        if not values.get("backup_escrow_recipient"):
            findings.add(
                "BACKUP_NO_ESCROW",
                "Nothing is in escrow: with the controller and all hosts backup_encryption_password would be lost, which alone opens the backups.",
                host,
                variable="backup_escrow_recipient",
                value="none",
                accepted="the public key of a pair that age-keygen made",
                mend="Make a pair by age-keygen, keep it where none of the hosts is, and add its public key to group_vars/all/main.yml.",
            )
        elif not shutil.which("age"):
            findings.add(
                "BACKUP_NO_AGE",
                "The controller has no program age, which encrypts what goes into escrow.",
                host,
                variable="backup_escrow_recipient",
                value=show(values["backup_escrow_recipient"]),
                accepted="a public key, and age on the controller",
                mend="Install age on the controller. For AWX and ansible-navigator, rebuild the image: execution-environment.yml has it.",
            )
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
                    mend="Change backup_extra_repositories where the inventory sets it.",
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
                    mend=f"Add {key} to group_vars/all/vault.yml (ansible-vault edit).",
                )
