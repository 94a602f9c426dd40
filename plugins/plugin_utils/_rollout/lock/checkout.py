# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that this checkout has all that was deployed last (docs/guides/people.md#stale-clones)."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import os
import time
import typing as t

import yaml

from ....module_utils._base.files import text_of
from ....module_utils._base.times import iso
from ....module_utils._desired.model import known_fields
from ..._base.git import git
from ..._base.inventory import inventory_files
from ..._base.places import LOCK_FILE
from ..._base.written import LOADER
from ..model import Json

MOST_FILES = 200
# The origin of all jobs of CI and AWX. Each has a new clone, and commits nothing that it writes there.
JOB = "job"
OVERWRITE = "To replace it with this checkout, run `corrente deploy --overwrite`, or add -e deploy_overwrite=true."


@dataclasses.dataclass(frozen=True)
class Checkout:
    """Describes a working copy, told from others by ``origin``. ``files`` has Git's hash of the uncommitted ones."""

    origin: str = ""
    applications: list[str] = dataclasses.field(default_factory=list)
    commit: str = ""
    committed: int = 0
    author: str = ""
    subject: str = ""
    files: dict[str, str] = dataclasses.field(default_factory=dict)
    # The hashes that these files have in the commit.
    originals: dict[str, str] = dataclasses.field(default_factory=dict)
    # By image, the hash of the files that the committed lock file names, if a newer build has replaced it.
    outdated: dict[str, str] = dataclasses.field(default_factory=dict)
    # The image that update.yml has deployed, and then written into that checkout.
    update: str = ""
    # The hash of the inventory's variable files at the last deployment of all tiers.
    settings: str = ""
    # Who has deployed it first, and when.
    person: str = dataclasses.field(default="", compare=False)
    email: str = dataclasses.field(default="", compare=False)
    time: float = dataclasses.field(default=0, compare=False)


class Locked(t.NamedTuple):
    """Holds a lock file's hash of each application's files, their directories, and the other images."""

    builds: dict[str, str]
    contexts: list[str]
    others: dict[str, object]


def locked_in(text: str) -> Locked:
    found = Locked({}, [], {})
    with contextlib.suppress(yaml.YAMLError, TypeError, KeyError, AttributeError):
        for name, entry in yaml.load(text, LOADER)["registry_locked"].items():
            if "content" in entry:
                found.builds[name] = entry["content"]
                found.contexts.append(os.path.realpath(entry["source"].removeprefix("build:")))
            else:
                found.others[name] = entry
    return found


def origin_of(inventory: str) -> str:
    """Returns what tells the working copy with this directory from others. Empty if there is no such directory."""
    if os.environ.get("CI") or os.environ.get("AWX_PRIVATE_DATA_DIR"):
        return JOB
    if not os.path.isdir(inventory):
        return ""
    place = f"{os.path.realpath(inventory)} {os.stat(inventory).st_ino}"
    return hashlib.sha256(os.fsencode(place)).hexdigest()[:16]


def settings_in(inventory: str) -> str:
    """Returns a hash of the inventory's variable files, without the lock file, which each build rewrites."""
    files = {os.path.relpath(path, inventory): path for path in inventory_files([inventory])}
    texts = [(name, text_of(files[name])) for name in sorted(files) if name != LOCK_FILE and "/." not in name]
    return hashlib.sha256(repr(texts).encode()).hexdigest()


def undeployed(deployed: Json, own: Json | None) -> str:
    """Returns the refusal of a run that is no deployment, and would apply changes of ``own`` to some services."""
    if not own or deployed.get("settings") in (None, "", own.get("settings")):
        return ""
    cause = "The inventory has changed since the last deployment, and this run would apply a part of that"
    return f"Nothing was changed. {cause}.\nRun `corrente deploy` or site.yml first, or undo the change."


class Repository:
    """Reads the repository that has ``inventory``. ``top`` is empty if there is none, or if it ignores that."""

    def __init__(self, inventory: str) -> None:
        self.inventory = os.path.realpath(inventory)
        found = git(self.inventory, "rev-parse", "--show-toplevel", "--is-shallow-repository", "HEAD").splitlines()
        self.top = found[0] if found and not git(self.inventory, "check-ignore", self.inventory) else ""
        self.is_shallow = found[1:2] == ["true"]

    def git(self, *words: str) -> str:
        return git(self.top, "--no-optional-locks", "--literal-pathspecs", "-c", "log.showSignature=false", *words)

    @functools.cached_property
    def lock(self) -> str:
        return os.path.relpath(os.path.join(self.inventory, LOCK_FILE), self.top)

    @functools.cached_property
    def locked(self) -> Locked:
        return locked_in(text_of(os.path.join(self.top, self.lock)))

    @functools.cached_property
    def locked_by_commit(self) -> Locked:
        return locked_in(self.git("show", f"HEAD:{self.lock}"))

    def outdated(self) -> dict[str, str]:
        now = self.locked.builds
        before = self.locked_by_commit.builds if now else {}
        return {name: content for name, content in before.items() if now.get(name, content) != content}

    def hashes(self, paths: t.Iterable[str]) -> dict[str, str]:
        """Returns Git's hash of each file, or an empty one if the file is missing."""
        found = dict.fromkeys(paths, "")
        if present := [path for path in found if os.path.isfile(os.path.join(self.top, path))]:
            found.update(zip(present, self.git("hash-object", "--", *present).split(), strict=False))
        return found

    def uncommitted(self) -> list[str]:
        """Returns the changed files of the inventory, and the tracked ones that go into a build."""
        inside = [path for path in self.locked.contexts if f"{path}/".startswith(f"{self.top}/")]
        options = ("--porcelain", "-z", "--no-renames", "--untracked-files=all")
        own, others = [], []
        for line in filter(None, self.git("status", *options, "--", self.inventory, *inside).split("\0")):
            path = os.path.join(self.top, line[3:])
            if not path.startswith(f"{os.path.dirname(self.inventory)}/"):
                others += [] if line.startswith("??") else [line[3:]]
            elif not os.path.relpath(path, self.inventory).startswith((".", "pki/", "reports/", "verified_backup")):
                own.append(line[3:])
        # Each deployment writes its builds there, and any checkout with the same files makes them again.
        if self.lock in own and self.locked.others == self.locked_by_commit.others:
            own.remove(self.lock)
        return [*own, *others][:MOST_FILES]

    def checkout(self, applications: t.Iterable[str], person: str) -> Checkout:
        origin = origin_of(self.inventory)
        found = Checkout(origin, sorted(applications), person=person, time=time.time())
        found = dataclasses.replace(found, settings=settings_in(self.inventory))
        if not self.top:
            return found
        shown = self.git("log", "-1", "--format=%H%n%ct%n%an%n%s").encode(errors="replace").decode()
        commit, committed, author, subject = shown.split("\n")[:4]
        found = dataclasses.replace(found, commit=commit, committed=int(committed), author=author, subject=subject[:80])
        files = {} if origin == JOB else self.hashes(filter(str.isprintable, self.uncommitted()))
        email = self.git("var", "GIT_AUTHOR_IDENT").partition("<")[2].partition(">")[0] if files else ""
        originals = {path: self.git("rev-parse", "--verify", f"HEAD:{path}").strip() for path in files}
        return dataclasses.replace(found, files=files, originals=originals, email=email, outdated=self.outdated())

    def has_commit(self, deployed: Checkout, own: Checkout) -> bool:
        """Tells whether this checkout has the deployed commit, also if that was amended, rebased or squashed."""
        if deployed.commit == own.commit:
            return True
        tree = self.git("rev-parse", "--verify", "--end-of-options", f"{deployed.commit}^{{tree}}").strip()
        if not tree:
            # A shallow clone lacks the commits before its first one.
            first = self.git("log", "--max-parents=0", "--format=%ct").split() if self.is_shallow else []
            return any(int(committed) > deployed.committed for committed in first)
        lacking = self.git("log", "--no-merges", "--format=%ae %at", f"HEAD..{deployed.commit}").splitlines()
        instead = self.git("log", "--format=%ae %at%n%T", f"{deployed.commit}..HEAD").splitlines() if lacking else []
        return tree in instead or set(lacking) <= set(instead)

    def is_older(self, own: Checkout, deployed: Checkout) -> bool:
        """Tells whether a job's commit comes before that of the last job. AWX records no date of its commit."""
        if not (own.commit and deployed.commit) or deployed.author == "AWX":
            return False
        if common := self.git("merge-base", "--end-of-options", own.commit, deployed.commit).strip():
            return common == own.commit != deployed.commit
        return own.committed < deployed.committed

    def lacking_files(self, deployed: Checkout) -> list[str]:
        """Returns the files that never had the deployed content here, unless that person has committed them since."""
        found, here = [], self.hashes(deployed.files)
        since = [f"--since=@{int(deployed.time)}", "-1", "HEAD", "--ignore-missing", f"^{deployed.commit}"]
        by_them = [] if self.is_shallow else ["--fixed-strings", f"--author=<{deployed.email}>"]
        for path, content in deployed.files.items():
            # The first commit of a shallow clone seems to have changed every file.
            is_untouched = self.is_shallow and here[path] == deployed.originals.get(path)
            if here[path] == content or (not is_untouched and self.git("log", *since, *by_them, "--", path)):
                continue
            if not (content and self.git("log", *since, f"--find-object={content}")):
                found.append(path)
        return found

    def has_image(self, image: str) -> bool:
        """Tells whether the inventory names the image, or has ever named it."""
        digest = image.rpartition("@")[2]
        if any(digest in text_of(path) for path in inventory_files([self.inventory])):
            return True
        return bool(self.top and self.git("log", "-1", f"-S{digest}", "--", self.inventory))

    def objection(self, deployed: Checkout, own: Checkout) -> str:
        """Returns why ``own`` must not replace what is deployed, or nothing."""
        is_other = deployed.origin != own.origin or own.origin == JOB
        if is_other and deployed.update not in ("", own.update) and not self.has_image(deployed.update):
            cause = f"An update deployed {deployed.update} at {iso(deployed.time)}, and this checkout lacks it."
            return f"{cause}\nRun `git pull`, or `corrente update`, which writes it into the inventory."
        did, is_theirs = f"{deployed.person} deployed", deployed.origin != own.origin
        when = f"at {iso(deployed.time)}"
        if deployed.origin == own.origin == JOB:
            cause = f"{did} the commit {deployed.commit[:12]} {when}, which is newer than this job's {own.commit[:12]}."
            return f"{cause}\nRun the job of the newest commit." if self.is_older(own, deployed) else ""
        if deployed.commit and own.commit:
            if not self.has_commit(deployed, own):
                about = f'"{deployed.subject}" by {deployed.author}, {iso(deployed.committed)}'
                commit = f"{deployed.commit[:12]} ({about})"
                return f"{did} the commit {commit} {when}, and this checkout lacks it.\nRun `git pull`."
            if is_theirs and (paths := self.lacking_files(deployed)):
                cause = f"{did} uncommitted changes of {', '.join(paths[:5])} {when}, and this checkout lacks them."
                return f"{cause}\nPull them once they are committed and pushed."
            if is_theirs and (names := sorted(dict(deployed.outdated.items() & self.locked.builds.items()))):
                cause = f"{did} a newer build of {', '.join(names)} {when} than this lock file has."
                return f"{cause}\nPull their lock file, or build it with `corrente deploy`."
        elif is_theirs and (unknown := sorted(set(deployed.applications) - set(own.applications))):
            return f"{did} {', '.join(unknown)} {when}, which this copy would remove.\nGet the newest project."
        return ""


def admit(
    inventory: str,
    applications: t.Iterable[str],
    person: str,
    overwrites: bool,
    deployed: Json,
    update: str = "",
) -> dict[str, t.Any]:
    """Returns the `refusal`, or else the `commit` for the history, and the `checkout` to record if it is a new one."""
    if not os.path.isdir(inventory):
        return {}
    repository, before = Repository(inventory), known_fields(Checkout, deployed)
    own = dataclasses.replace(repository.checkout(applications, person), update=update)
    if not overwrites and (objection := repository.objection(before, own)):
        return {"refusal": f"Nothing was changed. {objection} {OVERWRITE}"}
    found = {"commit": own.commit[:12] + ("-dirty" if own.files else "")}
    return found if own == before else {**found, "checkout": dataclasses.asdict(own), "replaces": dict(deployed)}
