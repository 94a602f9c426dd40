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
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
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
requirements:
  - Docker Engine with the Compose plugin (v2) on the host
options:
  state:
    description:
      - V(staged) writes the release and the live files beside those in use, makes directories, pulls images, validates, and reports.
      - V(active) switches the member to the staged release, or to O(release), and waits until its containers are healthy; where only live
        files differ, it runs the reloads. With O(slots) the release is started in the free slot, and the old one keeps running.
      - V(retired) stops what runs in the slot that is no longer current, and removes it. Each container has its whole C(stop_grace_period).
      - V(stopped) stops all containers of the member in the same way, until a rollout or the playbook C(repair) undoes C(TIER.stopped). For a host that goes.
      - V(reverted) switches the member back to what ran before V(active), with the live files of then, and with O(slots) removes the new one, once the
        old one is healthy. Where nothing was activated since the last V(staged), what runs stays.
      - V(proven) writes down that the current release passed the final gate as part of the release set O(set).
      - V(reported) reads what the member runs and changes nothing.
      - V(removed) stops the member and removes its containers, releases and live files. Its directories C(data*),
        the copies that imports have saved, and data that were set aside stay.
    type: str
    choices: [staged, active, retired, stopped, reverted, proven, reported, removed]
    default: staged
  tier:
    description: Name of the tier, which is the name of the Compose project and of the directory under O(root).
    type: str
    required: true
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
      open_volumes:
        description: Whether users outside the group of O(owner) have the image's rights in a new volume.
        type: bool
        default: false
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
    description: The release set that O(state=proven) is about. With O(state=active), the one of a rollback.
    type: str
  generation:
    description: That of the record of what should run, when the run starts the release. Private to this collection.
    type: float
    version_added: 0.6.0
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
    description: How many releases to keep beside the current and the previous one, and those of the five last known good sets. For V(active) and V(proven).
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
changes:
  description:
    - RV(reasons) as data. C(full) is the reason, and C(short) is what a deployment prints for it, which may be nothing.
    - C(kind) is V(release), V(certificate), V(inventory) for an image, a secret or a volume, or V(other).
  returned: when O(state=staged)
  type: list
  elements: dict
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
slot_to_drain:
  description:
    - The slot whose running containers a switch will replace, while the other slot is healthy. That follows a killed run.
    - Empty if there is no such slot.
  returned: when O(state=staged)
  type: str
  sample: b
  version_added: 0.4.0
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
slots_to_drain:
  description: Like RV(slot_to_drain), for a return to each release in RV(proven).
  returned: with O(state=reported), where the member has a release
  type: dict
capped_cpus:
  description: The number of the host's processors if a limit of the release was lowered to it, and otherwise 0.
  returned: when O(state=staged)
  type: int
  version_added: 0.6.0
available_mib:
  description: The host's available memory. It decides how many applications may have two releases there at a time.
  returned: when O(state=staged), and when O(state=reported) for a member that has a release
  type: int
  version_added: 0.7.0
only_scales:
  description: Whether the release of an application differs from the current one only in the number of its containers.
  returned: when O(state=staged)
  type: bool
kept:
  description: Like RV(proven), but the sets whose release is still on the host, with those that a rollback has left.
  returned: with O(state=reported), where the member has a release
  type: list
  elements: dict
behind:
  description: Whether the current release must not run, because the host was off during a rollout.
  returned: with O(state=reported), where the member has a release
  type: bool
  version_added: 0.5.0
release_images:
  description: The images of each release on the host.
  returned: with O(state=staged), O(state=proven) and O(state=reported)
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
pulled:
  description: Images that were, or in check mode would be, pulled.
  returned: always
  type: list
  elements: str
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import (
    TreeError,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.stored import Fence
from ansible_collections.novacorrente.platform.plugins.module_utils._host import disks
from ansible_collections.novacorrente.platform.plugins.module_utils._release.member import Release
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import (
    SLOTS,
)


def main() -> t.NoReturn:
    module = MaskingModule(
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
                    "open_volumes": {"type": "bool", "default": False},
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
            "generation": {"type": "float"},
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
    if not module.check_mode and module.params["state"] != "reported":
        disks.use_reserves(module.params["root"])
        Journal(module.params["root"]).claim()
    member = Release(module, Fence(module.params["root"], module.params["tier"]))
    states = {
        "staged": member.stage,
        "active": member.activate,
        "retired": member.retire,
        "stopped": member.stop,
        "reverted": member.revert,
        "proven": member.record_known_good,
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
