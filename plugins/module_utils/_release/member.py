# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes one member from a release to another, for the module release."""

from __future__ import annotations

import functools
import os
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.memory import memory_mib
from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._base.processors import capped, processors
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import (
    ROOT,
    Owner,
    TreeError,
    TreeFile,
    decode_payload,
    read_tree,
    resolve_owner,
    tree_diff,
    tree_differences,
    write_tree,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe_tree, only_scales, volumes_left
from ansible_collections.novacorrente.platform.plugins.module_utils._release.configuration import LoadedConfiguration, release_name
from ansible_collections.novacorrente.platform.plugins.module_utils._release.data_directories import DataDirectories
from ansible_collections.novacorrente.platform.plugins.module_utils._release.engine import Engine
from ansible_collections.novacorrente.platform.plugins.module_utils._release.from_image import FromImage
from ansible_collections.novacorrente.platform.plugins.module_utils._release.live_files import LiveFiles
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import (
    CHANGED,
    CURRENT,
    NEW,
    RELOAD,
    SLOTS,
    Change,
    Container,
    Place,
    Seen,
    Wanted,
    add_known_good,
    compare,
    older,
    project_of,
    same_containers,
    serving,
    slot_to_drain,
    slot_to_start,
    version_in,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Record, Releases


class Fence(t.Protocol):
    """Knows which releases the record of what should run does not allow (_desired/stored.py)."""

    def cause(self, release: str | None = None) -> str: ...

    def lift(self, release: str, generation: float | None) -> None: ...

    def resume(self, release: str) -> None: ...


class Release:
    """The way of one member from a release to another. Each state has a method, which returns the result of the module."""

    def __init__(self, module: AnsibleModule, fence: Fence) -> None:
        self.module, self.fence = module, fence
        self.params: dict[str, t.Any] = module.params
        self.tier: str = self.params["tier"]
        self.releases = Releases(self.params["root"], self.tier)
        self.last_switch = self.releases.switch
        self.live = LiveFiles(self.releases.base)
        self.loaded = LoadedConfiguration(self.releases)
        self.data = DataDirectories(self.releases.base)
        self.engine = Engine(self.releases, module.check_mode)
        self.journal = Journal(self.params["root"])

    # States

    def stage(self) -> dict[str, t.Any]:
        given = list(decode_payload(self.params["payload"]))
        files = capped(given, processors())
        owner = resolve_owner(self.params["owner"])
        content = [_below(f, "release/") for f in files if f.path.startswith("release/")]
        live = [_below(f, "live/") for f in files if f.path.startswith("live/")]
        release = release_name(content, self.params["owner"], self.params.get("reloadable") or [])
        seen, renews = self.seen(self.live.differ(live, owner)), self.live.renewed_by(live)
        self.check_owner(seen)
        wanted = self.wanted(release, self.params["services"])
        state, reasons = compare(wanted, seen)
        if cause := self.fence.cause():
            # Only a switch lifts the fence, also if the healer has not stopped the member yet.
            state, reasons = NEW if state == NEW else CHANGED, [Change.of(f"it {cause}"), *reasons]
        # What nobody has seen healthy is nothing to compare with, nor to roll back to.
        current = (seen.current or "") if seen.switched_from is None else seen.switched_from
        diff, scales = [], False
        if current != release:
            before = self.releases.files(current)
            scales = state == CHANGED and seen.switched_from is None and only_scales(before, content)
            # Of a first release every file is new.
            reasons += [*volumes_left(before, content), *describe_tree(before, content)] if current else []
            diff += tree_diff(self.releases.path(current), content, shown=os.path.join(self.releases.base, "current"))
        diff += tree_diff(self.live.now, live)

        from_image = FromImage(self.params["from_image"], self.releases, self.engine, owner) if self.params.get("from_image") else None
        changed = self.data.make(self.params["directories"], owner, self.module.check_mode, from_image.directories() if from_image else ())
        images = list(dict.fromkeys(self.params["images"]))
        there = self.engine.images_there(images)
        missing = [image for image in images if image not in there]
        whole = self.releases.files_of(release, content, self.record())
        there_already = self.releases.holds(release, whole, owner) and self.releases.staged() == release
        writes = not there_already or bool(tree_differences(self.live.staged, live, owner))
        if not self.module.check_mode:
            if missing:
                self.engine.pull(missing)
                there = self.engine.images_there(images)
            self.releases.write(release, whole, owner)
            changed |= bool(from_image and from_image.provide(release))
            if from_image and current != release:
                self.engine.kept.check_room()
            write_tree(self.live.staged, live, owner)
            if state == NEW:
                # Nothing runs that could be disturbed, and validation needs the files where the containers will look for them.
                write_tree(self.live.now, live, owner)
            self.validate(release)
            self.releases.set_staged(release)
            self.forget_rollback()
        return {
            "changed": bool(changed or missing or writes or (self.module.check_mode and state != CURRENT)),
            "state": state,
            "reasons": [change.full for change in reasons],
            "changes": [vars(change) for change in reasons],
            "release": release,
            "current": current,
            "renews": renews,
            "serving": serving(wanted, seen),
            "unfinished": seen.switched_from is not None,
            "slot_to_drain": slot_to_drain(wanted, seen),
            "only_scales": scales,
            "available_mib": memory_mib("MemAvailable"),
            "capped_cpus": processors() if files != given else 0,
            "version": version_in(images, there),
            "current_version": self.version_of(current, there),
            "pulled": missing,
            "release_images": self.releases.images(),
            "diff": diff,
            **self.facts(self.params["slots"]),
            # Whether a member could return matters where it leaves, or has left without having been proven since.
            **({"proven": self.versions()} if any(entry["release"] != release for entry in self.releases.known_good()[:1]) else {}),
        }

    def activate(self) -> dict[str, t.Any]:
        if self.module.check_mode:
            return self.answer("unknown", True, ["the release is staged by a real run only"], "")
        release = self.params["release"] or self.releases.staged()
        if not release:
            raise TreeError(f"tier: {self.tier!r} has no staged release on this host; run with state=staged first.")
        record = self.releases.record(release)
        owner = resolve_owner(record["owner"])
        live = read_tree(self.live.staged)
        seen = self.seen(self.live.differ(live, owner))
        wanted = self.wanted(release, record["services"])
        state, reasons = compare(wanted, seen)
        was_held = bool(self.fence.cause())
        # Any other release is where a failed run goes back to.
        is_chosen = release == self.releases.staged() or bool(self.params["set"] or self.params.get("generation"))
        if not is_chosen and self.fence.cause(release):
            raise self.held_again(release, list(seen.containers))
        if is_chosen and (state != CURRENT or was_held):
            self.fence.lift(release, self.params.get("generation"))
        if was_held and state == NEW:
            # The host may have gone off during a switch. No retirement follows the start of a stopped member.
            self.engine.remove_others(self.place_for(wanted, seen), list(seen.containers))
        # From here on it is what the member is to run, whoever asks.
        self.releases.set_staged(release)
        if state == CURRENT:
            return self.answer(state, False, reasons, release)
        self.live.keep(live if seen.live_differs else [], owner)
        if seen.live_differs:
            self.live.change(live, owner)
        times = {}
        if state == RELOAD:
            self.load(release, seen.containers)
            self.validate_live(record["validate"], owner)
        if state == RELOAD and seen.current == release and seen.switched_from is None:
            self.reload(record["reload"])
        else:
            times = self.switch(wanted, seen)
            self.engine.hand_over_files()
            # New processes have read the new files, those that were kept have not.
            if self.live.reload_owed():
                self.reload(record["reload"])
            mounted = [c.release for c in seen.containers if same_containers(c.release, release)]
            self.engine.remove_images(self.releases.prune(self.params["keep_releases"], mounted))
        return {**self.answer(state, True, reasons, release), **times}

    def retire(self) -> dict[str, t.Any]:
        """Stop what is not in the current slot, once that has proved itself."""
        here, containers = self.releases.here(), self.engine.containers()
        old = [c for c in containers if c.slot != here.slot]
        if old and not any(c.is_healthy for c in containers if c.slot == here.slot):
            raise TreeError(f"tier {self.tier}: slot {here.slot}, which is current, has no healthy container; what runs beside it was left alone.")
        if old and not self.module.check_mode:
            begin = time.time()
            self.engine.remove_others(here, containers)
            self.engine.hand_over_files()
            self.last_switch.end()
            self.journal.note("retired", tier=self.tier, release=old[0].release, seconds=_since(begin))
        return self.answer(CHANGED if old else CURRENT, bool(old), [f"{c.service}: release {c.release} in slot {c.slot}" for c in old], here.release)

    def stop(self) -> dict[str, t.Any]:
        """Stop what runs here until the journal's record is undone."""
        here = self.releases.here()
        running = [c for c in self.engine.containers() if c.state == "running"]
        if running and not self.module.check_mode:
            begin = time.time()
            self.journal.begin(f"{self.tier}.stopped", "containers", "its host goes", project=project_of(self.tier, here.slot))
            self.engine.stop(running)
            self.journal.note("stopped", tier=self.tier, release=here.release, seconds=_since(begin))
        return self.answer(CHANGED if running else CURRENT, bool(running), [f"{c.service}: runs" for c in running], here.release)

    def revert(self) -> dict[str, t.Any]:
        here, containers = self.releases.here(), self.engine.containers()
        # A rollout that failed before its switch leaves the mark of an earlier one.
        activated = self.params["release"] in (None, here.release)
        ended = self.last_switch.ended() if activated else None
        if not self.module.check_mode and self.last_switch.rollback_target() is None and ended:
            self.last_switch.reopen()
        # Where nothing was switched since the last staging, what runs stays.
        back = self.last_switch.rollback_target() or ended or here
        if not back.release or not os.path.isdir(self.releases.path(back.release)):
            raise TreeError(f"tier: {self.tier!r} has no release before {here.release or 'this one'} on this host to roll back to.")
        if self.fence.cause(back.release) and not self.module.check_mode:
            raise self.held_again(back.release, containers)
        if back != here and not any(c.is_healthy and _runs(c, back) for c in containers):
            # It was stopped meanwhile, and is started in the free slot as any other.
            services = self.releases.recorded(back.release).get("services", [])
            back = self.place_for(Wanted(back.release, services), Seen(here.release, containers, slot=here.slot))
        other = [c for c in containers if not _runs(c, back) or not c.is_healthy]
        former = read_tree(self.live.former) if activated or self.last_switch.rollback_target() else []
        record = self.releases.record(back.release)
        owner = resolve_owner(record["owner"])
        live_differs = self.live.differ(former, owner)
        changed = bool(other) or back.release != here.release or live_differs or self.loaded.differs(back.release)
        if not self.module.check_mode:
            begin = time.time()
            if live_differs:
                self.live.change(former, owner)
            self.start(back, containers, [c.service for c in other if _runs(c, back) and c.unhealthy])
            self.releases.make_current(back)
            self.engine.remove_others(back, containers)
            self.last_switch.end()
            if (former or record.get("reloadable")) and self.live.reload_owed():
                self.reload(record["reload"])
            self.forget_rollback()
            if changed:
                self.journal.note("reverted", tier=self.tier, release=back.release, seconds=_since(begin))
        left = next((c.release for c in other if c.release != back.release), here.release)
        reasons = [f"release {left} -> {back.release}"] if changed else []
        return self.answer(CHANGED if changed else CURRENT, changed, reasons, back.release)

    def record_known_good(self) -> dict[str, t.Any]:
        """Write down that the current release passed the final gate as part of a release set."""
        release, earlier = self.releases.here().release, self.releases.known_good()
        if not release:
            raise TreeError(f"tier: {self.tier!r} has no current release on this host that could be recorded as last known good.")
        files = self.releases.files
        known_good = add_known_good(earlier, self.params["set"], release, lambda before: describe_tree(files(before), files(release)))
        changed = known_good != earlier
        if changed and not self.module.check_mode:
            self.releases.set_known_good(known_good)
            self.journal.note("proven", tier=self.tier, release=release, set=self.params["set"])
            mounted = [c.release for c in self.engine.containers()]
            self.engine.remove_images(self.releases.prune(self.params["keep_releases"], mounted))
        kept = {"proven": known_good, "release_images": self.releases.images()}
        return {**self.answer(CURRENT, changed, [], release), **kept}

    def report(self) -> dict[str, t.Any]:
        release = self.releases.staged()
        if not release:
            return {**self.answer(NEW, False, [], ""), "release_images": self.releases.images()}
        record = self.releases.record(release)
        live_differs = self.live.differ(read_tree(self.live.staged), resolve_owner(record["owner"]))
        seen = self.seen(live_differs)
        state, reasons = compare(self.wanted(release, record["services"]), seen)
        # What runs after a switch that was interrupted is no release as a whole: any proven one differs from it.
        # An interrupted rollback counts as not begun, or the next one would lead to the release that it was to remove.
        left = seen.switched_from if self.last_switch.is_returning() else ""
        between = {} if seen.switched_from is None else {"current": left}
        kept, answer = self.versions(self.releases.kept()), self.answer(state, False, reasons, release)
        versions = {each["release"]: each["version"] for each in kept}
        known_good = [{**each, "version": versions.get(each["release"], "")} for each in answer["proven"]]
        slots = {}
        for name in versions:
            slots[name] = slot_to_drain(Wanted(name, self.releases.recorded(name).get("services", [])), seen)
        releases = {"release_images": self.releases.images(), "slots_to_drain": slots}
        answer["available_mib"] = memory_mib("MemAvailable")
        behind = bool(self.fence.cause())
        return {**answer, **between, "proven": known_good, "kept": kept, "behind": behind, **releases}

    def remove(self) -> dict[str, t.Any]:
        there = bool(self.engine.containers() or self.releases.own_paths())
        if there and not self.module.check_mode:
            self.engine.remove_all()
            self.engine.remove_images(self.releases.remove())
            self.journal.note("removed", tier=self.tier)
        return self.answer(CHANGED if there else CURRENT, there, [], "")

    # What the member is and should be

    def seen(self, live_differs: bool) -> Seen:
        here, back = self.releases.here(), self.last_switch.rollback_target()
        containers = self.engine.containers()
        if self.params["restarted_since"]:
            containers = self.engine.timed(containers)
        containers = self.engine.sighted(containers, self.data.disks())
        pending = self.live.reload_owed() or self.loaded.differs(here.release)
        return Seen(here.release or None, containers, live_differs, pending, back.release if back else None, here.slot)

    def wanted(self, release: str, services: list[str]) -> Wanted:
        return Wanted(release, services, self.params["restarted_since"] or 0.0)

    def record(self) -> Record:
        """What is given with the release that is staged."""
        names = ("images", "services", "reload", "validate", "owner", "slots")
        optional = {name: self.params[name] for name in ("hints", "reloadable") if self.params.get(name)}
        return t.cast(Record, {**{name: self.params[name] for name in names}, **optional})

    def version_of(self, release: str | None, known: t.Mapping[str, list[str]]) -> str:
        """The version of a release's server. The engine is asked only about images that are not ``known``."""
        images = self.releases.recorded(release).get("images", []) if release else []
        return version_in(images, known if all(image in known for image in images) else self.engine.images_there(images))

    def versions(self, sets: list[dict[str, str]] | None = None) -> list[dict[str, str]]:
        """These releases, or the last known good ones, each with the version of its server."""
        known_good = self.releases.known_good() if sets is None else sets
        images = {each["release"]: self.releases.recorded(each["release"]).get("images", []) for each in known_good}
        there = self.engine.images_there(sorted({image for needed in images.values() for image in needed}))
        return [{**each, "version": version_in(images[each["release"]], there)} for each in known_good]

    def answer(self, state: str, changed: bool, reasons: t.Sequence[Change | str], release: str) -> dict[str, t.Any]:
        current = self.releases.link("current")
        facts = self.facts(self.releases.slots(current or release))
        found = {"changed": changed, "state": state, "reasons": [str(reason) for reason in reasons], "release": release}
        return {**found, "current": current, "pulled": [], "diff": [], **facts}

    def facts(self, slots: dict[str, int] | None) -> dict[str, t.Any]:
        since = self.params["restarted_since"]
        asked = {"restarted_since": since} if since else {}
        return {"slot": self.releases.here().slot if slots else "", "starts_first": bool(slots), "proven": self.releases.known_good(), **asked}

    # Steps

    def held_again(self, back: str, containers: list[Container]) -> TreeError:
        """Stops the member in place of a rollback to ``back``, which is fenced."""
        for release in {c.release for c in containers}:
            self.fence.resume(release)
        if running := [c for c in containers if c.state in ("running", "restarting")]:
            self.engine.stop(running)
        return TreeError(
            f"tier {self.tier}: the member is stopped and not rolled back, because its release {back} "
            f"{self.fence.cause(back)}. `corrente deploy` with a working release starts it again."
        )

    def check_owner(self, seen: Seen) -> None:
        """Data and keys of a running member belong to its user. Another one would have to be given them all at a standstill."""
        staged, base = self.releases.staged(), self.releases.base
        if not staged or not seen.containers:
            return
        # An application takes over from a role that has stored no data here. Each release keeps its own keys.
        if self.params.get("from_image") and not os.path.exists(os.path.join(base, "data")):
            return
        there = self.releases.recorded(staged).get("owner", self.params["owner"])
        if there != self.params["owner"]:
            raise TreeError(
                f"owner: is {self.params['owner']!r}, but the member of tier {self.tier!r} on this host runs as {there!r}, and so belong its data; accepted "
                f"is {there!r}. To change it, stop the member (docker compose down in {base}/current), give what is stored under {base} that belongs to "
                f"{there} to the new user, and run again."
            )

    def validate(self, release: str) -> None:
        if not self.params["validate"] or self.releases.validated(release):
            return
        place = Place(release, self.releases.here().slot)
        checks = [(item["service"], [str(word) for word in item["command"]]) for item in self.params["validate"]]
        runs = {number: functools.partial(self.engine.run, place, *check) for number, check in enumerate(checks)}
        # While nothing runs here, there is room for two at a time. Each may try to make the project's network.
        early = together(runs, limit=2) if len(runs) > 1 and not self.engine.containers() else {}
        for number, (service, command) in enumerate(checks):
            code, out, err = early[number] if number in early and not early[number].code else runs[number]()
            if code != 0:
                raise TreeError(
                    f"tier {self.tier}: the new release was refused by {' '.join(command)!r} in service {service} "
                    f"(exit code {code}); nothing was changed: {(out + err).strip()[-2000:]}"
                )
        self.releases.set_validated(release)

    def place_for(self, wanted: Wanted, seen: Seen) -> Place:
        return Place(wanted.release, slot_to_start(wanted, seen) if self.releases.slots(wanted.release) else SLOTS[0])

    def switch(self, wanted: Wanted, seen: Seen) -> dict[str, float]:
        """Start a release, and make it current once it is healthy. Returns how long stopping the old and starting the new took."""
        here, place, back = self.releases.here(), self.place_for(wanted, seen), self.last_switch.rollback_target()
        self.last_switch.set_returning(bool(self.params["set"]))
        if back is None:
            back = here
            self.last_switch.begin(here)
        self.journal.note("activating", tier=self.tier, release=place.release)
        begin = time.time()
        if not self.releases.slots(place.release):
            # The release before may have had slots.
            self.engine.remove_others(place, list(seen.containers))
        there = [c for c in seen.containers if _runs(c, place)]
        recreate = [c.service for c in there if c.unhealthy or c.blind_to or older(c, wanted.since)]
        self.start(place, seen.containers, recreate)
        end = time.time()
        before = back.release if back.release != place.release else here.release
        if before and before != place.release:
            self.releases.set_link("previous", before)
        self.releases.make_current(place)
        self.journal.note("activated", tier=self.tier, release=place.release, seconds=round(end - begin, 1))
        containers = self.engine.containers()
        # Beside an old one that still runs, the switch ends when that is retired.
        if all(c.slot == place.slot for c in containers):
            self.last_switch.end()
        times = [c.started for c in self.engine.timed([c for c in containers if c.slot == place.slot]) if c.started]
        new = [when for when in times if begin <= when <= end]
        if not new:
            # A run that was killed has started them.
            return {"begun": min(times)} if times else {}
        return {"begun": begin, "stopped_seconds": round(min(new) - begin, 1), "started_seconds": round(end - min(new), 1)}

    def load(self, release: str, containers: t.Sequence[Container]) -> None:
        """Put the release's reloadable files in their place. Containers that stay have yet to read them."""
        if not self.loaded.differs(release):
            return
        if any(same_containers(c.release, release) for c in containers):
            self.live.owe_reload()
        self.loaded.load(release)

    def start(self, place: Place, containers: t.Sequence[Container], recreate: list[str]) -> None:
        """Have the release's containers run. Compose keeps those that can stay only if it is run from the release that made them."""
        self.load(place.release, containers)
        origin = next((c.release for c in containers if _runs(c, place) and self.releases.recorded(c.release)), place.release)
        self.engine.start(Place(origin, place.slot), recreate, self.params["wait_timeout"])

    def forget_rollback(self) -> None:
        """There is nothing to roll back to any more."""
        self.live.keep([], ROOT)
        self.last_switch.forget()

    def validate_live(self, steps: list[dict[str, t.Any]], owner: Owner) -> None:
        """Have the running containers check the new live files; what they refuse is rolled back before a server has read it."""
        here = self.releases.here()
        for step in steps:
            code, out, err = self.engine.execute(here, step["service"], step["command"])
            if code == 0:
                continue
            self.live.roll_back(owner)
            raise TreeError(
                f"tier {self.tier}: the new live files were refused by {' '.join(step['command'])!r} in service {step['service']} "
                f"(exit code {code}) and rolled back: {(out + err).strip()[-2000:]}"
            )

    def reload(self, steps: list[dict[str, t.Any]]) -> None:
        here = self.releases.here()
        for step in steps:
            if step.get("command"):
                code, out, err = self.engine.execute(here, step["service"], step["command"])
            elif step.get("host_command"):
                code, out, err = self.module.run_command(step["host_command"], cwd=self.releases.path(here.release))
            else:
                code, out, err = self.engine.send(here, step["service"], step["signal"])
            if code != 0:
                raise TreeError(f"tier {self.tier}: the reload of {step['service']} failed and is repeated by the next run: {(err or out).strip()}")
        self.live.set_reloaded()
        self.loaded.prune()


def _runs(container: Container, place: Place) -> bool:
    return container.slot == place.slot and same_containers(container.release, place.release)


def _below(item: TreeFile, prefix: str) -> TreeFile:
    start = len(prefix)
    return TreeFile(item.path[start:], item.content, item.mode, item.secret)


def _since(begin: float) -> float:
    return round(time.time() - begin, 1)
