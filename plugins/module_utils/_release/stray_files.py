# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which of the files that a container has written are data, and which volume would hold them. Pure.

A file that no rule knows is data. Private to this collection.
"""

from __future__ import annotations

import posixpath
import re
import typing as t

# For how long after the start of its container an entrypoint may render files.
START_SECONDS = 120

# These patterns match the path of a folder.
SYSTEM = re.compile(
    r"/(tmp|run|dev|proc|sys|\.platform|var/(tmp|run|lock|cache|log))(/.*)?"
    r"|/var/lib/(apache2|apt|dpkg|logrotate|nginx|php|sudo|systemd|varnish)(/.*)?"
)
UPLOADS = re.compile(r".*/(uploads?|attachments|media(files)?)(/.*)?", re.IGNORECASE | re.DOTALL)
GENERATED = re.compile(
    r"/(etc|bin|sbin|lib|usr/(local/)?(bin|sbin|lib|etc))(/.*)?"
    r"|.*/(static([_-]?(files|root))?|assets|build|dist|conf(ig)?|\.config|\.local|vendor|webapps|work)(/.*)?"
)
# Flask applications often store their uploads among the static files.
STATIC_UPLOADS = re.compile(r".*/(static|assets)/uploads?(/.*)?")
NO_VOLUME = re.compile(r"/(etc|home|home/[^/]+|mnt|opt|root|srv|usr|usr/(local|share|src)|var|var/(lib|www))?")
# These match one name.
CACHE = re.compile(r"(.*[._-])?(caches?|te?mp)", re.IGNORECASE)
SCRATCH = re.compile(
    r"__pycache__|node_modules|(site|dist)-packages|_?logs?|pids|sessions"
    r"|\.(bundle|composer|dotnet|gunicorn|java|next|npm|nuxt|pki|pm2|venv|yarn)"
)
# LevelDB and RocksDB have data in files such as 000003.log.
TEMPORARY = re.compile(
    r".*\.(cache|lock|pid|py[co]|sock|swp|tmp)|(?!\d+\.log$).*[._]log([.-][\d.-]+)?(\.gz)?"
    r"|\..*_history|\.lesshst|\.viminfo|nohup\.out|core(\.\d+)?|celerybeat-schedule.*|health(check|y)?|heartbeat"
)
PROGRAM = re.compile(
    r".*\.(cfg|cnf|conf|crt|css|env|html|ini|jar|[cm]?js|key|map|pem|php|properties|py|rb|sh|toml|xml|ya?ml)"
    r"|.*(config|env|manifest|package|settings|version).*\.json|\..*|[A-Z][a-z]+file|robots\.txt"
)


class Written(t.NamedTuple):
    """Describes a regular file. ``at_start`` tells that it was last written shortly after its container's start."""

    path: str
    size: int
    at_start: bool


def ancestors(path: str) -> list[str]:
    """Returns the folders that lead to a path, from the top down and without the root."""
    names = path.split("/")
    return ["/".join(names[:end]) for end in range(2, len(names))]


def is_for_uploads(folder: str) -> bool:
    """Tells whether visitors choose the names in a folder, which then say nothing about the files."""
    top = next((each for each in ancestors(f"{folder}/") if UPLOADS.fullmatch(each)), "")
    return bool(top and (STATIC_UPLOADS.fullmatch(top) or not GENERATED.fullmatch(top)))


def is_scratch(folder: str) -> bool:
    """Tells whether nothing in or below a folder is data, given that its parent may have data."""
    parent, name = posixpath.split(folder)
    if is_for_uploads(parent):
        # Thumbnails and unfinished uploads.
        return bool(CACHE.fullmatch(name)) and not is_for_uploads(posixpath.dirname(parent))
    is_laravels = folder.endswith("/storage/framework")
    return bool(SYSTEM.fullmatch(folder) or CACHE.fullmatch(name) or SCRATCH.fullmatch(name) or is_laravels)


def is_data(file: Written) -> bool:
    """Tells whether a file would be missed in the next container."""
    folder, name = posixpath.split(file.path)
    if any(map(is_scratch, ancestors(file.path))):
        return False
    if is_for_uploads(folder) and not name.startswith("."):
        return True
    # Docker's mount points are empty files too.
    if not file.size or TEMPORARY.fullmatch(name):
        return False
    is_database = re.fullmatch(r".*\.(db|sqlite3?)(-\w+)?", name)
    return bool(is_database or not (file.at_start and (GENERATED.fullmatch(folder) or PROGRAM.fullmatch(name))))


def folder_for(path: str, has_program: t.Callable[[str], bool]) -> tuple[str, bool]:
    """Returns the folder to name for a file, and whether it can be a volume.

    A volume must not hide the next release's program. ``has_program`` tells whether the image has files in a folder.
    """
    for folder in ancestors(path):
        is_for_data = is_for_uploads(folder) or posixpath.basename(folder) == "data"
        if not NO_VOLUME.fullmatch(folder) and (is_for_data or not has_program(folder)):
            # The advice goes into the inventory, where other characters may be a template.
            return folder, bool(re.fullmatch(r"[\w./@+-]+", folder))
    return posixpath.dirname(path), False
