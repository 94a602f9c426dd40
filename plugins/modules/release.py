#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: release
short_description: Stage, activate, retire or revert the release of a member
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - A release is an immutable directory that holds all that a member runs from (Compose file, configuration, secrets, image digests),
    named by the hash of its content. This module brings it to the host, says how what runs differs from it, and switches to it.
  - In O(state=staged) the action plugin renders the role's C(templates/release/) and C(templates/live/) on the controller. Files under
    C(release/secrets/) and private keys get mode 0400 and belong to O(owner); those under C(release/secrets/shared/) get 0440.
  - Files under C(live/) are not part of the release. They are what a server re-reads without a restart, such as certificates.
  - Staging touches nothing that runs. All that O(state=active) needs is then on the host, so that a run which was killed can be
    finished by another.
attributes:
  check_mode:
    support: full
    description: Nothing is written, pulled or started. Validation commands need the written release and are skipped.
  diff_mode:
    support: full
    description: The wanted release is compared with the current one; secrets are shown as changed or not, never with their content.
  idempotent:
    support: full
    description: A member that runs the wanted release is left alone, its containers are not restarted.
  platform:
    support: full
    platforms: posix
    description: The platforms the module runs on.
requirements:
  - Docker Engine with the Compose plugin (v2) on the host
options:
  state:
    description:
      - V(staged) writes the release and the live files beside those in use, makes directories, pulls images, validates, and reports.
      - V(active) switches the member to the staged release, or to O(release), and waits until its containers are healthy; where only live
        files differ, it runs the reloads. With O(slots) the release is started in the free slot, and the old one keeps running.
      - V(retired) stops what runs in the slot that is no longer current, and removes it. Each container has its whole C(stop_grace_period).
      - V(stopped) stops all containers of the member in the same way, until M(novacorrente.platform.journal) undoes C(TIER.stopped). For a host that goes.
      - V(reverted) switches the member back to what ran before V(active), with the live files of then, and with O(slots) removes the new one, once the
        old one is healthy. Where nothing was activated since the last V(staged), what runs stays.
      - V(proven) writes down that the current release passed the final gate as part of the release set O(set).
      - V(reported) reads what the member runs and changes nothing.
      - V(removed) stops the member and removes its containers, releases and live files. Its directories C(data*) stay.
    type: str
    choices: [staged, active, retired, stopped, reverted, proven, reported, removed]
    default: staged
  tier:
    description: Name of the tier, which is the name of the Compose project and of the directory under O(root).
    type: str
    required: true
  root:
    description: Directory under which all tiers are stored.
    type: path
    default: /srv/platform
  owner:
    description: Numeric owner of secrets and data directories, C(uid) or C(uid:gid); the user that the containers run as.
    type: str
    default: "0"
  directories:
    description:
      - Directories that must exist, such as those for data.
      - One that was on a mounted file system is refused while that is not mounted, and not created again on the disk below.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Absolute path.
        type: str
        required: true
      mode:
        description: Octal mode, as a string.
        type: str
        default: "0750"
      owner:
        description: Owner where it is not O(owner).
        type: str
  extra_files:
    description: Files on the controller, outside the role, that belong to the release (at most 8 MiB each). Used by the action plugin.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Path relative to the release.
        type: str
        required: true
      src:
        description: Path on the controller.
        type: str
        required: true
  files_from:
    description:
      - Name of a variable that has further files, as a dictionary of paths (C(release/...), C(live/...)) and contents. Used by the action plugin.
      - It is the name and not the value, so that secrets among them are in no task's arguments.
    type: str
    version_added: 0.3.0
  from_image:
    description: What is taken from the files of an image while the release is staged.
    type: dict
    version_added: 0.3.0
    suboptions:
      image:
        description: One of O(images).
        type: str
        required: true
      volumes:
        description: Directories that are made with the image's files if they do not exist. One that exists is never changed.
        type: list
        elements: dict
        default: []
        suboptions:
          directory:
            description: Path below O(root).
            type: str
            required: true
          path:
            description: Path in the image.
            type: str
            required: true
      as_root:
        description: Whether the files of the image's root stay root's. Otherwise O(owner) gets them.
        type: bool
        default: false
      user:
        description: C(uid:gid) of a user. The release gets C(.image/passwd) and C(.image/group), the image's files with a name for that user.
        type: str
        default: ""
      assets:
        description: Whether the image's files with a content hash in their name are kept in C(assets/), as long as a release has that image.
        type: bool
        default: false
  hints:
    description: Regular expressions and sentences. Where the release does not start, the error has the sentences whose expression is found in its log.
    type: dict
    default: {}
    version_added: 0.3.0
  images:
    description: References of the images, with digest, that are pulled before anything is switched.
    type: list
    elements: str
    default: []
  validate:
    description: Commands that check the staged release in the target image before it can be activated.
    type: list
    elements: dict
    default: []
    suboptions:
      service:
        description: Service whose image and mounts are used.
        type: str
        required: true
      command:
        description: The command as a list of arguments.
        type: list
        elements: str
        required: true
  reload:
    description: What makes running services take up changed live files.
    type: list
    elements: dict
    default: []
    suboptions:
      service:
        description: Name of the service.
        type: str
        required: true
      signal:
        description: Signal to send to the service's main process.
        type: str
      command:
        description: Command to run inside the service's container, instead of a signal.
        type: list
        elements: str
      host_command:
        description:
          - Command to run on the host in the directory of the current release, instead of a signal.
          - For a service whose image has no client that could do it.
        type: list
        elements: str
  reloadable:
    description:
      - Directories below C(config/) of the release that O(reload) makes running services read again. A release that differs only in them is activated
        without a restart. Not for a tier with O(slots), and not for secrets.
      - The Compose file mounts C(${PLATFORM_LOADED:-../../loaded}), and the services find these directories below C(config/) there.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  slots:
    description:
      - Two places on the host for the member, so that a release can be started beside the one that runs. Given when staging.
      - Slot C(a) is the Compose project named as the tier, slot C(b) the project C(<tier>-b). The Compose file finds the port in C(${SLOT_PORT}).
    type: dict
    suboptions:
      a:
        description: Port of the host in the first slot, V(0) for a member without a port.
        type: int
        required: true
      b:
        description: Port of the host in the second slot, V(0) for a member without a port.
        type: int
        required: true
  release:
    description:
      - Release to activate, one that is stored on the host. By default the one that was staged last.
      - With O(state=reverted) the release that was to be activated. Where the member never came to it, what runs stays.
    type: str
  set:
    description: Name of the release set that O(state=proven) is about.
    type: str
  restarted_since:
    description:
      - Seconds since the epoch. A member with a container that was started before is V(changed), and O(state=active) recreates such containers.
      - V(0) asks for no restart.
    type: float
  wait_timeout:
    description: Seconds to wait for the containers to be healthy after a switch.
    type: int
    default: 180
  keep_releases:
    description: How many releases to keep beside the current and the previous one, and those of the last three last known good sets.
    type: int
    default: 3
  services:
    description: Names of the services. Made by the action plugin.
    type: list
    elements: str
    default: []
  payload:
    description: The rendered files. Made by the action plugin; not to be given by a user.
    type: str
seealso:
  - name: Docker Compose file reference
    description: How the Compose file of a release is written.
    link: https://docs.docker.com/reference/compose-file/
"""

EXAMPLES = r"""
- name: Stage the release
  novacorrente.platform.release:
    tier: redis
    owner: "10020"
    directories:
      - path: /srv/platform/redis/data
    images:
      - registry.example.org:5000/redis@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  register: platform_release

- name: Switch to the staged release
  novacorrente.platform.release:
    state: active
    tier: redis
  when: platform_release.state != 'current'

- name: Roll back to the release before
  novacorrente.platform.release:
    state: reverted
    tier: redis

- name: Stop the release that the new one has replaced, where the tier has slots
  novacorrente.platform.release:
    state: retired
    tier: api
  when: platform_release.starts_first

- name: Record the release as last known good
  novacorrente.platform.release:
    state: proven
    tier: redis
    set: 20261217T060000-a1b2
"""

RETURN = r"""
state:
  description:
    - What the member is, compared with the staged release, before this execution changed anything.
    - V(new) nothing of the tier runs here. V(changed) another release runs, a restart was asked for, or a switch has not come to its end.
      V(drifted) a container is missing, stopped, unhealthy, of another release, left in the other slot, or does not see a disk that
      was mounted for its data after its start. V(reload) only live files or O(reloadable) ones differ. V(current) nothing is to be done.
  returned: always
  type: str
  sample: changed
reasons:
  description: Why the member is in this state, and what differs in the files of the release. Secrets are named, never shown.
  returned: always
  type: list
  elements: str
  sample: ["release 52fd4c0a1b7e8d90 -> 0c9e1f2a3b4c5d6e", "config/redis.conf: maxmemory 256mb -> 200mb"]
release:
  description: Name of the staged release.
  returned: always
  type: str
  sample: 0c9e1f2a3b4c5d6e
current:
  description: Name of the release that was current before this execution, empty where there was none.
  returned: always
  type: str
  sample: 52fd4c0a1b7e8d90
renews:
  description: Whether a certificate that is stored there for the servers is replaced, whatever else differs.
  returned: when O(state=staged)
  type: bool
serving:
  description: Whether every service has a container that works. A V(drifted) member without that can be restarted at no cost.
  returned: when O(state=staged)
  type: bool
  version_added: 0.3.0
unfinished:
  description: Whether a run that was killed, or could not check the member, has left a switch that did not come to its end.
  returned: when O(state=staged)
  type: bool
current_version:
  description: Like RV(version), for the release that the member runs. Empty for a new member.
  returned: when O(state=staged)
  type: str
  sample: 7.0.34
  version_added: 0.3.0
version:
  description:
    - Version of the server in O(images), as the official images of MongoDB, Neo4j and Redis tell it. Empty for others, and in check mode for an image
      that is not on the host yet.
  returned: when O(state=staged)
  type: str
  sample: 8.0.4
slot:
  description: Name of the slot in use, empty where the tier has no slots.
  returned: always
  type: str
  sample: a
starts_first:
  description: Whether a new release is started beside the old one.
  returned: always
  type: bool
proven:
  description:
    - Release sets that passed their final gate, and the release that this member had in each, newest first.
    - With O(state=reported), and where a member is to get another release, each also has C(version), as RV(version) tells it.
  returned: always
  type: list
  elements: dict
  sample: [{set: 20261217T060000-a1b2, release: 0c9e1f2a3b4c5d6e}]
release_images:
  description: The images of the current release and of those in RV(proven), by release.
  returned: with O(state=reported), where the member has a release
  type: dict
  version_added: 0.3.0
restarted_since:
  description: O(restarted_since), to be handed to O(state=active).
  returned: when it was given
  type: float
begun:
  description: When the switch began, by the host's clock in seconds since 1970; where a run that was killed has started the containers, when it did.
  returned: when O(state=active) switched
  type: float
stopped_seconds:
  description: Seconds from the beginning of the switch until the first new container was started.
  returned: when O(state=active) started a container
  type: float
started_seconds:
  description: Seconds from then until all containers were healthy.
  returned: when O(state=active) started a container
  type: float
drains:
  description: Whether the role can take load away from a member (C(tasks/drain.yml)).
  returned: when used inside a role
  type: bool
undrains:
  description: Whether the role can give it back (C(tasks/undrain.yml)).
  returned: when used inside a role
  type: bool
trials:
  description: Whether the role has a new member do something that tells whether it works (C(tasks/trial.yml)).
  returned: when used inside a role
  type: bool
migrates:
  description: Whether the role's releases bring migrations of data (C(tasks/migrate.yml)).
  returned: when used inside a role
  type: bool
settles:
  description: Whether the role has something to configure once for each cluster (C(tasks/settle.yml)).
  returned: when used inside a role
  type: bool
  sample: true
pulled:
  description: Images that were, or in check mode would be, pulled.
  returned: always
  type: list
  elements: str
"""

import os
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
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
from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe_tree, volumes_left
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
    Container,
    Place,
    Seen,
    Wanted,
    add_proven,
    judge,
    older,
    project_of,
    same_containers,
    serving,
    slot_to_start,
    version_in,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Record, Releases


class Release:
    """The way of one member from a release to another. Each state has a method, which returns the result of the module."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.params: dict[str, t.Any] = module.params
        self.tier: str = self.params["tier"]
        self.releases = Releases(self.params["root"], self.tier)
        self.last_switch = self.releases.switch
        self.live = LiveFiles(self.releases.base)
        self.loaded = LoadedConfiguration(self.releases)
        self.data = DataDirectories(self.releases.base)
        self.engine = Engine(module, self.releases)
        self.journal = Journal(self.params["root"])

    # States

    def stage(self) -> dict[str, t.Any]:
        files = capped(decode_payload(self.params["payload"]), processors())
        owner = resolve_owner(self.params["owner"])
        content = [_below(f, "release/") for f in files if f.path.startswith("release/")]
        live = [_below(f, "live/") for f in files if f.path.startswith("live/")]
        release = release_name(content, self.params["owner"], self.params.get("reloadable") or [])
        seen, renews = self.seen(self.live.differ(live, owner)), self.live.renewed_by(live)
        self.check_owner(seen)
        state, reasons = judge(self.wanted(release, self.params["services"]), seen)
        # What nobody has seen healthy is nothing to compare with, nor to go back to.
        current = (seen.current or "") if seen.switched_from is None else seen.switched_from
        diff = []
        if current != release:
            before = self.releases.files(current)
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
            write_tree(self.live.staged, live, owner)
            if state == NEW:
                # Nothing runs that could be disturbed, and validation needs the files where the containers will look for them.
                write_tree(self.live.now, live, owner)
            self.validate(release)
            self.releases.set_staged(release)
            self.forget_way_back()
        return {
            "changed": bool(changed or missing or writes or (self.module.check_mode and state != CURRENT)),
            "state": state,
            "reasons": reasons,
            "release": release,
            "current": current,
            "renews": renews,
            "serving": serving(self.wanted(release, self.params["services"]), seen),
            "unfinished": seen.switched_from is not None,
            "version": version_in(images, there),
            "current_version": self.version_of(current, there),
            "pulled": missing,
            "diff": diff,
            **self.facts(self.params["slots"]),
            # Whether a member could return matters where it leaves, or has left without having been proven since.
            **({"proven": self.versions()} if any(entry["release"] != release for entry in self.releases.proven()[:1]) else {}),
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
        state, reasons = judge(wanted, seen)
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
        if old and not any(c.well for c in containers if c.slot == here.slot):
            raise TreeError(f"tier {self.tier}: slot {here.slot}, which is current, has no healthy container; what runs beside it was left alone.")
        if old and not self.module.check_mode:
            begin = time.time()
            self.engine.remove_others(here, containers)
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
        if not self.module.check_mode and self.last_switch.way_back() is None and ended:
            self.last_switch.reopen()
        # Where nothing was switched since the last staging, what runs stays.
        back = self.last_switch.way_back() or ended or here
        if not back.release or not os.path.isdir(self.releases.path(back.release)):
            raise TreeError(f"tier: {self.tier!r} has no release before {here.release or 'this one'} on this host to roll back to.")
        if back != here and not any(c.well and _runs(c, back) for c in containers):
            # It was stopped meanwhile, and is started in the free slot as any other.
            services = self.releases.recorded(back.release).get("services", [])
            back = self.place_for(Wanted(back.release, services), Seen(here.release, containers, slot=here.slot))
        other = [c for c in containers if not _runs(c, back) or not c.well]
        former = read_tree(self.live.former) if activated or self.last_switch.way_back() else []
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
            self.forget_way_back()
            if changed:
                self.journal.note("reverted", tier=self.tier, release=back.release, seconds=_since(begin))
        left = next((c.release for c in other if c.release != back.release), here.release)
        reasons = [f"release {left} -> {back.release}"] if changed else []
        return self.answer(CHANGED if changed else CURRENT, changed, reasons, back.release)

    def prove(self) -> dict[str, t.Any]:
        """Write down that the current release passed the final gate as part of a release set."""
        release, earlier = self.releases.here().release, self.releases.proven()
        if not release:
            raise TreeError(f"tier: {self.tier!r} has no current release on this host that could be recorded as last known good.")
        files = self.releases.files
        proven = add_proven(earlier, self.params["set"], release, lambda before: describe_tree(files(before), files(release)))
        changed = proven != earlier
        if changed and not self.module.check_mode:
            self.releases.set_proven(proven)
            self.journal.note("proven", tier=self.tier, release=release, set=self.params["set"])
        return {**self.answer(CURRENT, changed, [], release), "proven": proven}

    def report(self) -> dict[str, t.Any]:
        release = self.releases.staged()
        if not release:
            return self.answer(NEW, False, [], "")
        record = self.releases.record(release)
        live_differs = self.live.differ(read_tree(self.live.staged), resolve_owner(record["owner"]))
        state, reasons = judge(self.wanted(release, record["services"]), self.seen(live_differs))
        # What runs after a switch that was interrupted is no release as a whole: any proven one differs from it.
        between = {} if self.last_switch.way_back() is None else {"current": ""}
        proven, answer = self.versions(), self.answer(state, False, reasons, release)
        images = {name: self.releases.recorded(name).get("images", []) for name in (answer["current"], *(each["release"] for each in proven)) if name}
        return {**answer, **between, "proven": proven, "release_images": images}

    def remove(self) -> dict[str, t.Any]:
        there = bool(self.engine.containers() or self.releases.own_paths())
        if there and not self.module.check_mode:
            self.engine.remove_all()
            self.engine.remove_images(self.releases.remove())
            self.journal.note("removed", tier=self.tier)
        return self.answer(CHANGED if there else CURRENT, there, [], "")

    # What the member is and should be

    def seen(self, live_differs: bool) -> Seen:
        here, back = self.releases.here(), self.last_switch.way_back()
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

    def versions(self) -> list[dict[str, str]]:
        """The proven releases, each with the version of its server."""
        proven = self.releases.proven()
        images = {each["release"]: self.releases.recorded(each["release"]).get("images", []) for each in proven}
        there = self.engine.images_there(sorted({image for needed in images.values() for image in needed}))
        return [{**each, "version": version_in(images[each["release"]], there)} for each in proven]

    def answer(self, state: str, changed: bool, reasons: list[str], release: str) -> dict[str, t.Any]:
        current = self.releases.link("current")
        facts = self.facts(self.releases.slots(current or release))
        return {"changed": changed, "state": state, "reasons": reasons, "release": release, "current": current, "pulled": [], "diff": [], **facts}

    def facts(self, slots: dict[str, int] | None) -> dict[str, t.Any]:
        since = self.params["restarted_since"]
        asked = {"restarted_since": since} if since else {}
        return {"slot": self.releases.here().slot if slots else "", "starts_first": bool(slots), "proven": self.releases.proven(), **asked}

    # Steps

    def check_owner(self, seen: Seen) -> None:
        """Data and keys of a running member belong to its user. Another one would have to be given them all at a standstill."""
        staged, base = self.releases.staged(), self.releases.base
        if not staged or not seen.containers:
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
        for item in self.params["validate"]:
            command = [str(word) for word in item["command"]]
            code, out, err = self.engine.run(place, item["service"], command)
            if code != 0:
                raise TreeError(
                    f"tier {self.tier}: the new release was refused by {' '.join(command)!r} in service {item['service']} "
                    f"(exit code {code}); nothing was changed: {(out + err).strip()[-2000:]}"
                )
        self.releases.set_validated(release)

    def place_for(self, wanted: Wanted, seen: Seen) -> Place:
        return Place(wanted.release, slot_to_start(wanted, seen) if self.releases.slots(wanted.release) else SLOTS[0])

    def switch(self, wanted: Wanted, seen: Seen) -> dict[str, float]:
        """Start a release, and make it current once it is healthy. Returns how long stopping the old and starting the new took."""
        here, place, back = self.releases.here(), self.place_for(wanted, seen), self.last_switch.way_back()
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

    def forget_way_back(self) -> None:
        """There is nothing to go back to any more."""
        self.live.keep([], ROOT)
        self.last_switch.forget()

    def validate_live(self, steps: list[dict[str, t.Any]], owner: Owner) -> None:
        """Have the running containers judge the new live files; what they refuse is taken back before a server has read it."""
        here = self.releases.here()
        for step in steps:
            code, out, err = self.engine.execute(here, step["service"], step["command"])
            if code == 0:
                continue
            self.live.take_back(owner)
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


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["staged", "active", "retired", "stopped", "reverted", "proven", "reported", "removed"], "default": "staged"},
            "tier": {"type": "str", "required": True},
            "root": {"type": "path", "default": "/srv/platform"},
            "owner": {"type": "str", "default": "0"},
            "directories": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "path": {"type": "str", "required": True},
                    "mode": {"type": "str", "default": "0750"},
                    "owner": {"type": "str"},
                },
            },
            "images": {"type": "list", "elements": "str", "default": []},
            "from_image": {
                "type": "dict",
                "options": {
                    "image": {"type": "str", "required": True},
                    "volumes": {
                        "type": "list",
                        "elements": "dict",
                        "default": [],
                        "options": {"directory": {"type": "str", "required": True}, "path": {"type": "str", "required": True}},
                    },
                    "as_root": {"type": "bool", "default": False},
                    "user": {"type": "str", "default": ""},
                    "assets": {"type": "bool", "default": False},
                },
            },
            "validate": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "service": {"type": "str", "required": True},
                    "command": {"type": "list", "elements": "str", "required": True},
                },
            },
            "reload": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "service": {"type": "str", "required": True},
                    "signal": {"type": "str"},
                    "command": {"type": "list", "elements": "str"},
                    "host_command": {"type": "list", "elements": "str"},
                },
                "required_one_of": [("signal", "command", "host_command")],
                "mutually_exclusive": [("signal", "command", "host_command")],
            },
            "reloadable": {"type": "list", "elements": "str", "default": []},
            "slots": {"type": "dict", "options": {slot: {"type": "int", "required": True} for slot in SLOTS}},
            "release": {"type": "str"},
            "set": {"type": "str"},
            "restarted_since": {"type": "float"},
            "wait_timeout": {"type": "int", "default": 180},
            "keep_releases": {"type": "int", "default": 3},
            "services": {"type": "list", "elements": "str", "default": []},
            "payload": {"type": "str", "no_log": True},
            "hints": {"type": "dict", "default": {}},
            # The action plugin's own, resolved on the controller.
            "files_from": {"type": "str"},
            "extra_files": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {"path": {"type": "str", "required": True}, "src": {"type": "str", "required": True}},
            },
        },
        required_if=[("state", "staged", ("payload",)), ("state", "proven", ("set",))],
        supports_check_mode=True,
    )
    member = Release(module)
    if not module.check_mode and module.params["state"] != "reported":
        member.journal.claim()
    states = {
        "staged": member.stage,
        "active": member.activate,
        "retired": member.retire,
        "stopped": member.stop,
        "reverted": member.revert,
        "proven": member.prove,
        "reported": member.report,
        "removed": member.remove,
    }
    try:
        result = states[module.params["state"]]()
    except (TreeError, OSError) as exc:
        module.fail_json(msg=str(exc))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
