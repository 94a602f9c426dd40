# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Docker engine as a member uses it: its containers and images, and Compose, which runs its releases.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import functools
import glob
import json
import os
import signal
import time
import typing as t

from .._base import docker
from .._base.docker import Answer
from .._base.files import Json
from .._base.parallel import together
from .._base.redaction import advice, excerpt, shown
from .._base.tree import TreeError, devices_of
from . import starts
from .kept_files import KeptFiles, mounted_volumes
from .model import (
    LABEL_TIER,
    PROXY,
    SLOTS,
    Container,
    Place,
    moment,
    parse_containers,
    project_of,
    repo_digest,
    same_containers,
)
from .on_disk import Releases

PULL_TRIES = 3
LOG_LINES = 30
BRIDGES, FEW_NETWORKS = "/sys/class/net/br-*", 12
POLL_SECONDS, LONGEST_POLL_SECONDS = 0.03, 20


class Engine:
    """The engine of this host, for the member whose ``releases`` these are."""

    def __init__(self, releases: Releases, check_mode: bool) -> None:
        self.releases, self.tier, self.check_mode = releases, releases.tier, check_mode
        self.kept = KeptFiles(releases.base)

    # Containers

    def containers(self) -> list[Container]:
        """All containers of the member, in either slot."""
        # For this format the engine would otherwise add up the size of each container's files.
        options = ["--all", "--no-trunc", "--size=false", "--filter", f"label={LABEL_TIER}={self.tier}"]
        code, out, err = docker.run("ps", *options, "--format", "{{json .}}")
        if code == 0:
            return parse_containers(out)
        if self.check_mode:
            return []
        raise TreeError(f"The Docker engine does not answer on this host; the docker role installs and starts it: {err.strip()}")

    def timed(self, containers: list[Container]) -> list[Container]:
        """The same containers, with the time of their start."""
        if not containers:
            return []
        _code, out, _err = docker.run("inspect", "--type", "container", "--format", "{{.Name}} {{.State.StartedAt}}", *(c.name for c in containers))
        rows = [line.lstrip("/").split(" ") for line in out.splitlines() if line.startswith("/")]
        times = {name: moment(text) for name, text in rows}
        return [dataclasses.replace(c, started=times.get(c.name)) for c in containers]

    def sighted(self, containers: list[Container], disks: t.Mapping[str, str]) -> list[Container]:
        """The same containers, with what they are blind to: one keeps the disks that were mounted when it was started, also where they were replaced.

        ``disks`` tells where the disk of each data directory is mounted.
        """
        if not containers or not disks:
            return containers
        here, blind = devices_of("self"), {}
        template = "[{{json .Name}}, {{.State.Pid}}, {{json .Mounts}}]"
        _code, out, _err = docker.run("inspect", "--type", "container", "--format", template, *(c.name for c in containers))
        for name, pid, volumes in map(json.loads, out.splitlines()):
            there = devices_of(pid)
            for volume in volumes:
                devices = {there.get(volume["Destination"]), here.get(disks.get(volume["Source"], ""))}
                if len(devices - {None}) == 2:
                    blind[name.lstrip("/")] = volume["Source"]
        return [dataclasses.replace(c, blind_to=blind.get(c.name, "")) for c in containers]

    def start(self, place: Place, recreate: list[str], timeout: int) -> None:
        """Start a release in a slot and wait until it is healthy; services in ``recreate`` are recreated even where nothing about them changed."""
        # Compose would fail by its name, or start it under that.
        there = [c for c in self.containers() if c.slot == place.slot]
        left_over = [c.name for c in there if c.left_over]
        if left_over:
            docker.run("rm", *left_over)
        self.keep_files(c for c in there if c.service in recreate or not same_containers(c.release, place.release))
        if recreate:
            self.compose(place, ["rm", "--force", "--stop", *recreate])
        deadline = time.monotonic() + timeout
        code, out, err = self.compose(place, ["up", "--detach", "--remove-orphans"])
        names = [c.name for c in self.containers() if c.slot == place.slot]
        first = now = self.starting(names)
        pause, began = POLL_SECONDS, time.monotonic()
        while True:
            failed = starts.failure(now, first, timeout if time.monotonic() >= deadline else None)
            if failed:
                raise self.refusal(place, f"{failed.container} {failed.cause}", failed.container)
            if code != 0 or len(now) < max(1, len(names)):
                said = (err or out).strip().splitlines() if code != 0 else []
                raise self.refusal(place, said[-1][:1000] if said else "a container is missing")
            if all(each.healthy for each in now):
                return
            time.sleep(pause)
            asked = time.monotonic()
            now = self.starting(names)
            # On a slow host the polls must leave the processor to the containers that are starting.
            least = min(max(POLL_SECONDS, (asked - began) / 20), 0.25)
            pause = min(max(least, 3 * (time.monotonic() - asked)), LONGEST_POLL_SECONDS)

    def starting(self, names: list[str]) -> list[starts.Starting]:
        return starts.parse(docker.run("inspect", "--type", "container", "--format", starts.TEMPLATE, *names)[1]) if names else []

    def refusal(self, place: Place, cause: str, container: str = "") -> TreeError:
        """The first line has the cause and what may help. The log is that of one container, or of all."""
        tail = ["--tail", str(LOG_LINES)]
        _code, out, err = docker.run("logs", *tail, container) if container else self.compose(place, ["logs", "--no-color", *tail])
        log = shown(out + err, self.releases.root).strip()
        first = f"tier {self.tier}: release {place.release} did not become healthy: {shown(cause, self.releases.root).rstrip('.')}."
        return TreeError(first + self.advice(place.release, log) + (f"\nLast lines of its log:\n{excerpt(log)}" if log else ""))

    def advice(self, release: str, log: str) -> str:
        return advice(log, self.releases.recorded(release).get("hints", {}))

    def stop(self, containers: list[Container]) -> None:
        code, out, err = docker.run("stop", *(c.name for c in containers))
        if code != 0:
            raise TreeError(f"tier {self.tier}: its containers could not be stopped: {(err or out).strip()[-1500:]}")

    def writers(self, containers: t.Iterable[Container]) -> list[Json]:
        """Inspects the application's own containers among these. One that has never run has written nothing."""
        names = [c.name for c in containers if c.of_app and c.service != PROXY and c.state != "created"]
        code, out, err = docker.run("inspect", "--type", "container", *names) if names else Answer(0, "", "")
        if code != 0:
            raise TreeError(f"tier {self.tier}: its containers could not be inspected: {err.strip()[-1500:]}")
        return list(json.loads(out or "[]"))

    def keep_files(self, going: t.Iterable[Container]) -> None:
        """Stops the containers that can write outside their volumes, and keeps those files, before any removal."""
        by_name = {f"/{c.name}": c for c in going}
        writable = [each for each in self.writers(by_name.values()) if not each["HostConfig"]["ReadonlyRootfs"]]
        if running := [by_name[each["Name"]] for each in writable if each["State"]["Running"]]:
            self.stop(running)
        for each in writable:
            try:
                self.kept.keep(each)
            except OSError as error:
                name = each["Name"].lstrip("/")
                raise TreeError(
                    f"tier {self.tier}: the files that {name} wrote outside its volumes cannot be kept, so it is only "
                    f"stopped: {error.strerror}. Fix that and run again, or give them up with `docker rm {name}`."
                ) from error

    def hand_over_files(self) -> None:
        """Moves kept files into the volumes of the current release."""
        if self.kept.whole():
            slot = self.releases.here().slot
            for each in self.writers(c for c in self.containers() if c.slot == slot)[:1]:
                self.kept.hand_over(mounted_volumes(each))

    def remove_others(self, here: Place, containers: list[Container]) -> None:
        """Remove the containers that are not in the slot that is kept. Each has the time to stop in that its release gave it."""
        if any(c.of_app and c.slot != here.slot for c in containers):
            self.keep_files(c for c in self.containers() if c.slot != here.slot)
        for slot in sorted({c.slot for c in containers if c.slot != here.slot}):
            code, out, err = 0, "", ""
            is_application = all(c.of_app for c in containers if c.slot == slot) and self.releases.slots(here.release)
            if is_application:
                code, out, err = self.remove_application(slot)
            # The slot's network stays for its next release, unless the engine's addresses might run out.
            if code == 0 and not (is_application and len(glob.glob(BRIDGES)) <= FEW_NETWORKS):
                code, out, err = self.compose(Place(here.release, slot), ["down", "--remove-orphans"])
            if code != 0:
                raise TreeError(f"tier {self.tier}: what runs in slot {slot} could not be removed: {(err or out).strip()[-1500:]}")

    def remove_application(self, slot: str) -> Answer:
        """Its proxy serves until it has stopped."""
        there = [c for c in self.containers() if c.slot == slot]
        names = [c.name for c in there if c.service != PROXY]
        stopped = docker.run("stop", *names) if names else Answer(0, "", "")
        if stopped.code:
            return stopped
        # The client would remove one after the other.
        removed = together({c.name: functools.partial(docker.run, "rm", "--force", c.name) for c in there})
        return next((answer for answer in removed.values() if answer.code), stopped)

    def remove_all(self) -> None:
        """Remove the containers and networks of both slots, also where their release is no longer on disk."""
        self.keep_files(self.containers())
        for slot in SLOTS:
            code, out, err = docker.run("compose", "--project-name", project_of(self.tier, slot), "down", "--remove-orphans")
            if code != 0:
                raise TreeError(f"tier {self.tier}: what runs in slot {slot} could not be removed: {(err or out).strip()[-1500:]}")

    # Commands for a service

    def run(self, place: Place, service: str, command: list[str]) -> Answer:
        """Run a command in a container of its own, with the image and mounts of a service."""
        words = ["run", "--rm", "--no-deps", "-T", "--entrypoint", command[0], service, *command[1:]]
        # It gets the configuration of its own release, and not the one that the running servers have loaded.
        return self.compose(place, words, {"PLATFORM_LOADED": "."})

    def execute(self, place: Place, service: str, command: list[str]) -> Answer:
        """Run a command in the container of a service."""
        return self.compose(place, ["exec", "-T", service, *command])

    def send(self, place: Place, service: str, name: str) -> Answer:
        """Send a signal to the first process of a service's containers.

        ``docker kill`` does that too, and then takes the container for one that was stopped by hand: with ``restart: unless-stopped`` it is not started
        when the host boots again.
        """
        code, out, err = self.compose(place, ["ps", "--quiet", service])
        if code == 0:
            code, out, err = docker.run("inspect", "--format", "{{.State.Pid}}", *out.split())
        if code == 0:
            # 0 is what the engine tells of one that does not run.
            for pid in filter(None, map(int, out.split())):
                os.kill(pid, signal.Signals[f"SIG{name}"])
        return Answer(code, out, err)

    # Images

    def images_there(self, images: list[str]) -> dict[str, list[str]]:
        """Environment variables by reference of those images that are on the host."""
        if not images:
            return {}
        _code, out, _err = docker.run("image", "inspect", "--format", "[{{json .RepoDigests}}, {{json .Config.Env}}]", *images)
        found = [json.loads(line) for line in out.splitlines() if line.startswith("[")]
        return {image: environment or [] for references, environment in found for image in images if repo_digest(image) in (references or ())}

    def pull(self, images: list[str]) -> None:
        """At the same time, since the engine unpacks each image on one processor."""
        together({image: functools.partial(self.pull_one, image) for image in images})

    def pull_one(self, image: str) -> None:
        for attempt in range(1, PULL_TRIES + 1):
            code, _out, err = docker.run("pull", "--quiet", image)
            if code == 0:
                return
            if attempt == PULL_TRIES:
                raise TreeError(f"images: cannot pull {image}: {err.strip()}")
            time.sleep(attempt)

    def remove_images(self, images: list[str]) -> None:
        """Remove images. One that a container uses stays, as the engine refuses."""
        if images:
            docker.run("image", "rm", *images)

    # Compose

    def compose(self, place: Place, words: list[str], environment: dict[str, str] | None = None) -> Answer:
        base = self.releases.path(place.release)
        slots = self.releases.slots(place.release)
        project = ["--project-name", project_of(self.tier, place.slot), "--project-directory", base, "--file", os.path.join(base, "compose.yml")]
        port = {"SLOT_PORT": str(slots[place.slot])} if slots else {}
        return docker.run("compose", *project, *words, environment={**port, **(environment or {})})
