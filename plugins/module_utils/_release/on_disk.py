# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The releases of a member as they are stored on its host, and which of them is staged, current, known good, or the target of a rollback.

docs/reference/state.md#releases shows the directory. Private to this collection.
"""

from __future__ import annotations

import dataclasses
import glob
import json
import os
import shutil
import time
import typing as t

from .._base.files import set_link, sync_directory
from .._base.tree import (
    ROOT,
    Owner,
    TreeError,
    TreeFile,
    differences,
    ensure_directory,
    holder_of,
    json_bytes,
    read_file,
    read_tree,
    tree_differences,
    write_file,
    write_tree,
)
from .data_directories import data_in
from .model import SLOTS, Place, current_project, project_of, releases_to_remove, slot_of, undone_sets

PARTIAL = ".partial-"
# Seconds after which an unfinished release directory is what a killed run left.
PARTIAL_AGE = 3600
# What is stored in the directory of a release beside what the role rendered.
ENVIRONMENT = ".env"
RECORD = ".record"
VALIDATED = ".validated"
FROM_IMAGE = ".image"
OWN = (ENVIRONMENT, RECORD, VALIDATED, FROM_IMAGE)
# Files that any user of a container may read. Each is mounted by itself, so their directory can be closed to the users of the host.
MOUNTED = "secrets/mounted"


class Record(t.TypedDict, total=False):
    """What was given with a release when it was staged. ``slots`` has ports by slot; None where the release has one place only."""

    images: list[str]
    services: list[str]
    reload: list[dict[str, t.Any]]
    validate: list[dict[str, t.Any]]
    owner: str
    slots: dict[str, int] | None
    hints: dict[str, str]
    reloadable: list[str]


class Switch:
    """What ran before the last switch of a member, for whoever has to roll back."""

    def __init__(self, base: str) -> None:
        self.base = base
        # Holds the release and slot to roll back to, from before a switch until the new release is healthy and nothing runs beside it.
        self.marker = os.path.join(base, "switching")
        # The same afterwards, until the next release is staged: the gate may still refuse what was healthy.
        self.ended_marker = os.path.join(base, "switched")
        # Exists if the last switch was that of rollback.yml.
        self.returning_marker = os.path.join(base, "returning")

    def rollback_target(self) -> Place | None:
        """What ran before a switch that has not come to its end."""
        return _place_in(self.marker)

    def ended(self) -> Place | None:
        """What ran before one that has."""
        return _place_in(self.ended_marker)

    def begin(self, here: Place) -> None:
        write_file(self.marker, TreeFile("switching", " ".join(here).encode("ascii"), "0600"), ROOT)

    def is_returning(self) -> bool:
        return os.path.exists(self.returning_marker)

    def set_returning(self, returns: bool) -> None:
        if returns and not self.is_returning():
            write_file(self.returning_marker, TreeFile("returning", b"", "0600"), ROOT)
        elif self.is_returning() and not returns:
            os.unlink(self.returning_marker)
            sync_directory(self.base)

    def end(self) -> None:
        if os.path.exists(self.marker):
            self._rename(self.marker, self.ended_marker)

    def reopen(self) -> None:
        """A rollback is a switch as well: one that is cut short is finished by the next run."""
        self._rename(self.ended_marker, self.marker)

    def forget(self) -> None:
        if os.path.exists(self.ended_marker):
            os.unlink(self.ended_marker)
            sync_directory(self.base)

    def _rename(self, old: str, new: str) -> None:
        os.rename(old, new)
        sync_directory(self.base)


class Releases:
    """The releases of one member on this host.

    Which release is current says the link ``current``, and in which slot it runs the ``.env`` in its directory. Both are written when its containers
    are healthy: the link where the release changes, the file where the same one was started again in the other slot. One rename decides in either case.
    """

    def __init__(self, root: str, tier: str) -> None:
        self.root, self.tier = root, tier
        self.base = os.path.join(root, tier)
        self.folder = os.path.join(self.base, "releases")
        self.staged_marker = os.path.join(self.base, "staged.json")
        self.known_good_list = os.path.join(self.base, "proven.json")
        self.undone_list = os.path.join(self.base, "undone.json")
        self.switch = Switch(self.base)

    # One release

    def path(self, release: str) -> str:
        return os.path.join(self.folder, release)

    def files(self, release: str) -> list[TreeFile]:
        """The rendered files of a release; none where it is not there."""
        found = []
        for item in read_tree(self.path(release)) if release else []:
            # A mounted file is a secret, although its mode lets the container's user read it.
            is_secret = item.secret or item.path.startswith(f"{MOUNTED}/")
            if item.path.partition("/")[0] not in OWN:
                found.append(dataclasses.replace(item, secret=is_secret))
        return found

    def is_of_role(self, release: str) -> bool:
        """Whether a role has made the release from its own templates. Those of applications have the launcher."""
        return not os.path.exists(os.path.join(self.path(release), "config", "launch.sh"))

    def recorded(self, release: str) -> Record:
        """What was given with a release when it was staged. Empty where it is not there as a whole."""
        return t.cast(Record, json.loads(read_file(os.path.join(self.path(release), RECORD)) or b"{}"))

    def record(self, release: str) -> Record:
        """The same of a release that is needed."""
        record = self.recorded(release)
        if not record:
            there = ", ".join(sorted(name for name in os.listdir(self.folder) if not name.startswith("."))) if os.path.isdir(self.folder) else ""
            raise TreeError(f"release: {release!r} of tier {self.tier!r} is not on this host as a whole; there are: {there or 'none'}. Stage it first.")
        return record

    def slots(self, release: str) -> dict[str, int] | None:
        return self.recorded(release).get("slots")

    def slot(self, release: str) -> str:
        """The slot that a release ran in last."""
        return slot_of(current_project(read_file(os.path.join(self.path(release), ENVIRONMENT)), self.tier), self.tier)

    def files_of(self, release: str, content: list[TreeFile], record: Record) -> list[TreeFile]:
        """All files of a release's directory: those rendered, what an operator's own `docker compose` there needs, and what was given with it."""
        return [*content, self.environment(Place(release, self.slot(release)), record["slots"]), TreeFile(RECORD, json_bytes(record), "0444")]

    def environment(self, place: Place, slots: dict[str, int] | None) -> TreeFile:
        """The ``.env`` of a release, from which Compose takes the project, and the port where there are slots."""
        slot = place.slot if slots else SLOTS[0]
        lines = [f"RELEASE_ID={place.release}", f"COMPOSE_PROJECT_NAME={project_of(self.tier, slot)}"]
        if slots:
            lines.append(f"SLOT_PORT={slots[slot]}")
        return TreeFile(ENVIRONMENT, ("\n".join(lines) + "\n").encode(), "0444")

    def holds(self, release: str, files: list[TreeFile], owner: Owner) -> bool:
        """Whether a release is on disk as it was made."""
        return not tree_differences(self.path(release), files, owner)

    def write(self, release: str, files: list[TreeFile], owner: Owner) -> None:
        """Write the directory under another name and rename it, so that a release is there as a whole or not at all."""
        target = self.path(release)
        if os.path.isdir(target):
            # Fixes what somebody has changed.
            _close_mounted(target, files)
            write_tree(target, files, owner)
            return
        # A name of its own for each run: another one may be writing the same release.
        partial = os.path.join(self.folder, f"{PARTIAL}{release}-{os.getpid()}")
        _close_mounted(partial, files)
        for item in files:
            write_file(os.path.join(partial, item.path), item, holder_of(item, owner))
        try:
            os.rename(partial, target)
        except OSError:
            shutil.rmtree(partial, ignore_errors=True)
            if not os.path.isdir(target):
                raise
        sync_directory(self.folder)

    def validated(self, release: str) -> bool:
        return os.path.exists(os.path.join(self.path(release), VALIDATED))

    def set_validated(self, release: str) -> None:
        write_file(os.path.join(self.path(release), VALIDATED), TreeFile(VALIDATED, b"", "0444"), ROOT)

    # Which of them is what

    def link(self, name: str) -> str:
        """The release that ``current`` or ``previous`` names; empty where there is none."""
        try:
            return os.path.basename(os.readlink(os.path.join(self.base, name)))
        except OSError:
            return ""

    def set_link(self, name: str, release: str) -> None:
        set_link(os.path.join(self.base, name), f"releases/{release}", os.path.join(self.base, f".{name}"))

    def here(self) -> Place:
        """What is current."""
        release = self.link("current")
        return Place(release, self.slot(release) if release else SLOTS[0])

    def make_current(self, place: Place) -> None:
        """Write down what runs."""
        environment = self.environment(place, self.slots(place.release))
        if differences(os.path.join(self.path(place.release), ENVIRONMENT), environment, ROOT):
            write_file(os.path.join(self.path(place.release), ENVIRONMENT), environment, ROOT)
        if self.link("current") != place.release:
            self.set_link("current", place.release)

    def staged(self) -> str:
        """The release that the member is to run; empty where none was staged."""
        return str(json.loads(read_file(self.staged_marker) or b"{}").get("release", ""))

    def set_staged(self, release: str) -> None:
        if self.staged() != release:
            write_file(self.staged_marker, TreeFile("staged.json", json_bytes({"release": release}), "0644"), ROOT)

    def known_good(self) -> list[dict[str, str]]:
        """Release sets that passed their final gate, and the release that the member had in each, newest first."""
        return list(json.loads(read_file(self.known_good_list) or b"[]"))

    def undone(self) -> list[dict[str, str]]:
        return list(json.loads(read_file(self.undone_list) or b"[]"))

    def kept(self) -> list[dict[str, str]]:
        """The sets whose release is here, also those that a rollback has left. The newest first."""
        sets = {entry["set"]: entry for entry in [*self.undone(), *self.known_good()]}
        return [sets[name] for name in sorted(sets, reverse=True) if os.path.isdir(self.path(sets[name]["release"]))]

    def images(self) -> dict[str, list[str]]:
        """Those of each release that is here."""
        names = os.listdir(self.folder) if os.path.isdir(self.folder) else []
        return {name: self.recorded(name).get("images", []) for name in names if not name.startswith(".")}

    def set_known_good(self, known_good: list[dict[str, str]]) -> None:
        undone = undone_sets(self.kept(), known_good)
        if undone != self.undone():
            write_file(self.undone_list, TreeFile("undone.json", json_bytes(undone), "0644"), ROOT)
        write_file(self.known_good_list, TreeFile("proven.json", json_bytes(known_good), "0644"), ROOT)

    def prune(self, keep: int, mounted: t.Iterable[str] = ()) -> list[str]:
        """Remove old releases, except the ``keep`` newest and those ``mounted`` by containers. Returns the images that no release here has any more."""
        ages = {name: os.stat(self.path(name)).st_mtime for name in os.listdir(self.folder)}
        unfinished = {name for name in ages if name.startswith(PARTIAL)}
        for name in unfinished:
            if time.time() - ages.pop(name) > PARTIAL_AGE:
                shutil.rmtree(self.path(name), ignore_errors=True)
        back = self.switch.rollback_target()
        in_use = {self.link("current"), self.link("previous"), self.staged(), back.release if back else "", *mounted}
        in_use |= {entry["release"] for entry in self.kept()}
        unused: set[str] = set()
        for name in releases_to_remove(ages, in_use, keep):
            unused |= set(self.recorded(name).get("images", []))
            # What is half removed must not look like a release.
            going = self.path(f"{PARTIAL}{name}-{os.getpid()}")
            os.rename(self.path(name), going)
            shutil.rmtree(going, ignore_errors=True)
        return self.needed_by_none(unused)

    def own_paths(self) -> list[str]:
        """All that is in the member's directory but its data, the live files last."""
        names = set(os.listdir(self.base) if os.path.isdir(self.base) else ()) - {"mounts.json", *data_in(self.base)}
        return [os.path.join(self.base, name) for name in sorted(names, key=lambda name: (name == "live", name))]

    def remove(self) -> list[str]:
        """Remove all releases and live files. Returns the images that no release on this host has any more."""
        names = os.listdir(self.folder) if os.path.isdir(self.folder) else []
        unused = {image for name in names for image in self.recorded(name).get("images", [])}
        for path in self.own_paths():
            if os.path.isdir(path) and not os.path.islink(path):
                shutil.rmtree(path)
            else:
                os.unlink(path)
        return self.needed_by_none(unused)

    def needed_by_none(self, unused: set[str]) -> list[str]:
        # Releases of other tiers may have the same image.
        for record in glob.glob(os.path.join(self.root, "*", "releases", "[!.]*", RECORD)) if unused else ():
            unused -= set(json.loads(read_file(record) or b"{}").get("images", []))
        return sorted(unused)


def _close_mounted(release: str, files: list[TreeFile]) -> None:
    if any(item.path.startswith(f"{MOUNTED}/") for item in files):
        ensure_directory(os.path.join(release, MOUNTED), 0o700, ROOT, check_mode=False)


def _place_in(marker: str) -> Place | None:
    content = read_file(marker)
    if content is None:
        return None
    release, _blank, slot = content.decode("ascii").partition(" ")
    return Place(release, slot or SLOTS[0])
