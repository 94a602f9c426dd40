# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which parts of this host are as the last successful run left them. A part is the system, the services, or the member of a tier.

The record has for each part a fingerprint of its inputs, made by the controller, and one of its live state, made here.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import functools
import json
import os
import pwd
import subprocess
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.certificate_series import series_path, with_first
from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import STATE, Manifests, digest_of, path_state
from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import (
    TreeError,
    TreeFile,
    json_bytes,
    read_file,
    read_tree,
    resolve_owner,
    tree_id,
    write_file,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.stored import Fence
from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_renewal import recorded_problems, state_path
from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_users import read_json
from ansible_collections.novacorrente.platform.plugins.module_utils._release.configuration import LoadedConfiguration, release_name
from ansible_collections.novacorrente.platform.plugins.module_utils._release.data_directories import DataDirectories
from ansible_collections.novacorrente.platform.plugins.module_utils._release.engine import Engine
from ansible_collections.novacorrente.platform.plugins.module_utils._release.live_files import LiveFiles
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import CURRENT, Seen, Wanted, compare
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

# No tier can have these names.
SYSTEM, SERVICES = "the system", "the services"
# A part without a state. Its inputs are JSON: by application, a fingerprint of all but its own release.
SURROUNDINGS = "the surroundings"
# Another part without a state. Its inputs are those of the system without the applications.
MACHINE = "the machine"
FACT = "/etc/ansible/facts.d/platform.fact"
Part = t.Dict[str, t.Any]


def own_fact() -> dict[str, t.Any]:
    """Packages, services, tiers and applications, as the role host has the host tell them."""
    try:
        return dict(json.loads(subprocess.run([FACT], capture_output=True, timeout=60, check=True).stdout))
    except (OSError, ValueError, subprocess.SubprocessError):
        return {}


def in_use(trees: t.Mapping[str, str], jobs: t.Collection[str]) -> dict[str, str]:
    """Leaves out the trees of removed jobs. Their manifests stay, and no run would make them intact again."""
    return {name: request for name, request in trees.items() if not name.startswith("job-") or name[4:] in jobs}


class Converged:
    def __init__(self, module: AnsibleModule, root: str, state: str = STATE) -> None:
        self.module, self.root = module, root
        self.file = os.path.join(state, "converged.json")
        self.manifests = Manifests(state)

    @functools.cached_property
    def trees(self) -> dict[str, str]:
        return self.manifests.intact()

    def system(self) -> Part | None:
        fact = own_fact()
        if not fact or fact.get("dpkg_interrupted") or fact.get("docker_restart_pending"):
            return None
        trees = in_use(self.trees, fact["jobs"])
        if not all(trees.values()):
            return None
        # systemd lists the units of a pattern in another order after each boot.
        fact["services"] = sorted(fact["services"])
        keys = [os.path.join(user.pw_dir, ".ssh", "authorized_keys") for user in pwd.getpwall()]
        files = {path: path_state(path) for path in ["/etc/passwd", os.path.realpath("/etc/os-release"), *keys]}
        state = digest_of([fact, trees, files])
        return {"state": state, "tiers": fact["tiers"], "apps": list(fact["apps"]), "jobs": fact["jobs"]}

    def services(self) -> Part | None:
        """Their files and units belong to the system, which leaves the renewal of certificates."""
        if recorded_problems(time.time()) or read_json(state_path("report.json")).get("notes"):
            return None
        settings = read_json(state_path("settings.json"))
        return {"state": digest_of([settings, [os.path.exists(series_path(name)) for name in settings["series"]]])}

    def member(self, tier: str) -> Part | None:
        """With what staging would report. None unless the member runs its last known good release, whole and healthy."""
        releases = Releases(self.root, tier)
        here, known_good = releases.here(), releases.known_good()
        record = releases.recorded(here.release)
        if not record or releases.staged() != here.release or not known_good or known_good[0]["release"] != here.release or releases.switch.rollback_target():
            return None
        if Fence(self.root, tier).cause():
            return None
        owner, files = resolve_owner(record["owner"]), releases.files(here.release)
        name = release_name(files, record["owner"], record.get("reloadable", []))
        if name != here.release or LoadedConfiguration(releases).differs(name):
            return None
        if not releases.holds(here.release, releases.files_of(here.release, files, record), owner):
            return None
        live, data, engine = LiveFiles(releases.base), DataDirectories(releases.base), Engine(releases, self.module.check_mode)
        staged = read_tree(live.staged)
        seen = Seen(here.release, engine.sighted(engine.containers(), data.disks()), live.differ(staged, owner), live.reload_owed(), None, here.slot)
        if compare(Wanted(here.release, record["services"]), seen)[0] != CURRENT:
            return None
        directories = {path: [os.path.ismount(mount), path_state(path)] for path, mount in data.known_mounts().items()}
        report = {"state": CURRENT, "reasons": [], "release": here.release, "current": here.release, "serving": True, "proven": known_good}
        slots = {"slot": here.slot if record.get("slots") else "", "starts_first": bool(record.get("slots"))}
        unrenewed = [dataclasses.replace(item, content=with_first(item.content)) for item in staged]
        return {"state": digest_of([here.release, record, tree_id(unrenewed), directories]), "staged": {**report, **slots}}

    def part(self, name: str) -> Part | None:
        try:
            if name in (SURROUNDINGS, MACHINE):
                return {"state": ""}
            if name == SERVICES:
                return self.services()
            return self.system() if name == SYSTEM else self.member(name)
        except (TreeError, OSError, ValueError, KeyError):
            # The role's own tasks say what is wrong.
            return None

    def unchanged(self) -> dict[str, Part]:
        """The parts whose live state is the recorded one, each with the fingerprint of its ``inputs``."""
        recorded = json.loads(read_file(self.file) or b"{}")
        parts = together({name: functools.partial(self.part, name) for name in recorded}, limit=4)
        return {name: {**part, **recorded[name]} for name, part in parts.items() if part and part["state"] == recorded[name]["state"]}

    def record(self, inputs: t.Mapping[str, str], keep: t.Collection[str] = ()) -> list[str]:
        """Returns the parts that are in order, and so were recorded. Those to ``keep`` are not inspected again."""
        before = json.loads(read_file(self.file) or b"{}") if keep else {}
        recorded = {}
        for name in inputs:
            part = before[name] if name in keep and name in before else self.part(name)
            if part:
                recorded[name] = {"inputs": inputs[name], "state": part["state"]}
        write_file(self.file, TreeFile("converged.json", json_bytes(recorded), "0600"), None)
        return sorted(recorded)
