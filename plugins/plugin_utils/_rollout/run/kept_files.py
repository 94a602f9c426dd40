# SPDX-License-Identifier: GPL-3.0-or-later
"""Words what a host has kept of the files that an application wrote outside its volumes. Pure."""

from __future__ import annotations

import collections
import datetime
import posixpath
import re
import shlex
import typing as t

from ....module_utils._release.kept_files import Kept
from ..._apps.volumes import IMAGE_PREFIX

SHOWN_FOLDERS = 5


def volume_lines(folders: t.Iterable[str], taken: t.Iterable[str], per_host: bool) -> list[str]:
    """Returns the item of `volumes` for each folder, with a name that is not ``taken``."""
    names, lines = set(taken), []
    for folder in folders:
        name = re.sub(r"[^a-z0-9]+", "-", posixpath.basename(folder).lower())[:40].strip("-")
        # YAML would read these as a number or a flag.
        name = name if re.fullmatch(r"(?!(no|yes|on|off|true|false|null)$)[a-z].*", name) else "files"
        while name in names:
            name = f"more-{name}"
        names.add(name)
        lines.append(f"{name}: {{path: {folder}, per_host: true}}" if per_host else f"{name}: {folder}")
    return lines


def advice(app: str, records: t.Sequence[Kept], folders: t.Sequence[str], hosts: int, deploy: str) -> list[str]:
    """Says how the files of these ``folders`` get into a volume."""
    volumes, lines, missing = records[0]["volumes"], [], []
    for folder in folders:
        if path := max((path for path in volumes if f"{folder}/".startswith(f"{path}/")), default=""):
            cause = f"The volume at {path} has other files of the same names, or no room"
            lines.append(f"{cause}. To add the rest, run on the host:")
            for source in [each["directory"] + path for each in records if folder in each["folders"]]:
                # A copy of the folder itself would change the volume's owner and mode.
                inside = f"find {shlex.quote(source)} -mindepth 1 -maxdepth 1"
                lines.append(f"  sudo {inside} -exec cp -an -t {shlex.quote(volumes[path])} {{}} +")
        elif any(folder in each["unfit"] for each in records):
            lines.append(f"{folder} cannot be a volume. Let {app} write to a folder of its own, and make that one.")
        else:
            missing.append(folder)
    if missing:
        names = [name for name in map(posixpath.basename, volumes.values()) if not name.startswith(IMAGE_PREFIX)]
        items = volume_lines(missing, names, hosts > 1)
        place = f"the volumes of {app}" if names else f"the entry of {app}"
        lines.append(f"Add this to {place} and run `{deploy}`, which moves the files into the volume:")
        lines += [f"  {item}" for item in (items if names else [f"volumes: {{{', '.join(items)}}}"])]
        lines += ["Each host has its own volume. Files that all of them need belong in S3."] * (hosts > 1)
    return lines


def report(app: str, host: str, records: t.Sequence[Kept], hosts: int, deploy: str) -> str:
    """Returns the text for one member, whose newest record is first. ``hosts`` is 0 for one that was removed."""
    kept = [each for each in records if each["directory"]]
    if not kept:
        cause = "Docker's storage driver there is neither overlay2 nor overlayfs"
        return f"{app} on {host}: any files that it wrote outside its volumes are lost, because {cause}."
    counts: collections.Counter[str] = collections.Counter()
    for each in kept:
        counts.update(each["folders"])
    shown = dict(counts.most_common(SHOWN_FOLDERS))
    places = [f"{count} {'file' if count == 1 else 'files'} in {folder}" for folder, count in shown.items()]
    places += [f"{sum(counts.values()) - sum(shown.values())} elsewhere"] * (len(counts) > len(shown))
    lines = [f"{app} on {host} wrote files outside its volumes, and no longer has them: {', '.join(places)}."]
    for each in kept:
        until = datetime.datetime.fromtimestamp(each["until"], datetime.UTC)
        lines.append(f"Kept on {host} until {until:%Y-%m-%d}: {each['directory']}")
    lines += advice(app, kept, list(shown), hosts, deploy) if hosts else []
    lines.append(f"To delete them sooner, run on the host: sudo rm -r {shlex.join(each['directory'] for each in kept)}")
    return "\n  ".join(lines)
