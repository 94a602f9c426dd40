# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which kernel a host boots next, and which MongoDB starts on it. Pure.

MongoDB 8 exits or crashes on Linux 6.19 to 7.0.13 (SERVER-121912). Ubuntu's kernel keeps the number 7.0.0 whatever
fixes it gets, so newer MongoDBs read which Linux it is made from (SERVER-131779). MongoDB 7.0 has another allocator,
and runs on all of them.
"""

from __future__ import annotations

import os
import re
import typing as t

IMAGES = "/boot/vmlinuz-*"
DEFAULT_MONGODB, OLDER_MONGODB = "8.0", "7.0"
# Ubuntu has the kernel's own version there, and last that of its Linux: "Ubuntu 7.0.0-38.38-generic 7.0.14".
SIGNATURE = "/proc/version_signature"
# The first version of each series that reads it. All series after the last one do.
READS_SIGNATURE = ((8, 0, 37), (8, 3, 14), (9, 0, 4))
# What the default image is at least, when it is locked today.
NEW_MONGODB = ".".join(map(str, READS_SIGNATURE[0]))
ACCEPTED = "a kernel before 6.19, or 7.0.14 and newer"
PACKAGE = re.compile(r"linux-image-(?:unsigned-)?(\d\S*)")


def newer_kernel(running: str, images: t.Iterable[str]) -> str:
    """The newest installed kernel (``/boot/vmlinuz-<release>``) if it is newer than the running one, else nothing."""

    def order(release: str) -> list[int]:
        # Without the flavour, whose numbers (amd64) say nothing about age.
        return [int(number) for number in re.findall(r"\d+", re.sub(r"-[a-z].*", "", release))]

    newest = max((os.path.basename(image).partition("-")[2] for image in images), key=order, default="")
    return newest if order(newest) > order(running) else ""


def numbers_of(version: str) -> tuple[int, ...]:
    """Returns the first three numbers of a version, with 0 for a missing third. Empty if it is no version."""
    match = re.match(r"(\d+)\.(\d+)(?:\.(\d+))?", version)
    return tuple(int(part or 0) for part in match.groups()) if match else ()


def reads_signature(mongodb_version: str) -> bool:
    """Whether that MongoDB knows Ubuntu's kernels. Of a series without its patch number, that is not assumed."""
    found = numbers_of(mongodb_version)
    return found >= READS_SIGNATURE[-1] or any(found[:2] == first[:2] and found >= first for first in READS_SIGNATURE)


def breaks_mongodb(release: str, mongodb_version: str, signature: str = "") -> bool:
    """Whether MongoDB does not start on a kernel. ``mongodb_version`` is a series, a version, or empty for none.

    ``signature`` is that of the running kernel. A newer 7.0.0 of Ubuntu has its fixes too.
    """
    if not mongodb_version or numbers_of(mongodb_version)[:2] == numbers_of(OLDER_MONGODB)[:2]:
        return False
    upstream = re.fullmatch(r"Ubuntu \S+ (7\.0\.\d+)", signature.strip())
    if upstream and release.startswith("7.0.") and reads_signature(mongodb_version):
        release = upstream[1]
    return (6, 19, 0) <= numbers_of(release) < (7, 0, 14)


def image_advice(release: str, signature: str) -> str:
    """Says how to get a MongoDB that starts on a kernel. Empty if no MongoDB 8 does."""
    if breaks_mongodb(release, NEW_MONGODB, signature):
        return ""
    return f"MongoDB {NEW_MONGODB} and newer starts on it. Run `corrente playbook images -e images_update=mongodb`."


def refusal(running: str, images: t.Iterable[str], upgrades: t.Iterable[str], reboots: bool, mongodb: str) -> str:
    """Why maintenance must leave a host alone. Empty if MongoDB starts afterwards, or does not start now either.

    A kernel among the ``upgrades`` counts even without a reboot, because a power cut would boot it.
    """
    coming = [f"vmlinuz-{match[1]}" for match in map(PACKAGE.match, upgrades) if match]
    installed = newer_kernel(running, images)
    kernel = newer_kernel(running, [*coming, f"vmlinuz-{installed}"])
    if breaks_mongodb(running, mongodb) or not breaks_mongodb(kernel, mongodb):
        return ""
    cause = f"MongoDB {mongodb} does not start on it. Accepted is {ACCEPTED}."
    if kernel != installed:
        fix = "Hold the package that brings it (apt-mark hold), or use maintenance_packages=docker."
        return f"The upgrade would install kernel {kernel}, and {cause} {fix}"
    fix = f"Remove it (apt-get remove linux-image-{kernel}), or use maintenance_reboot=false."
    return f"The reboot would start kernel {kernel}, and {cause} {fix}" if reboots else ""
