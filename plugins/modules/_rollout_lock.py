#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes, renews or releases the lock on one lock host. Its action finds the majority of several.

A holder on this controller is dead when its process is gone. One elsewhere is dead after ten missed heartbeats, or
without heartbeats after `lease` seconds. A dead holder's lock is taken over, and a living one's is refused.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _rollout_lock, short_description: Private, description: It may change.}"

import contextlib
import json
import os
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base import stored_format
from ansible_collections.novacorrente.platform.plugins.module_utils._base.files import sync_directory
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import lock_path
from ansible_collections.novacorrente.platform.plugins.module_utils._base.locks import locked
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import ROOT, TreeFile, write_file
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import stored
from ansible_collections.novacorrente.platform.plugins.module_utils._host import disks, moves
from ansible_collections.novacorrente.platform.plugins.module_utils._host.deployments import Deployments
from ansible_collections.novacorrente.platform.plugins.module_utils._host.platform_lock import (
    LEASE,
    MISSED,
    describe,
    read,
)

Record = t.Dict[str, t.Any]
WHO = ("machine", "pid", "pid_started")


def is_dead(holder: Record, params: Record, now: float) -> bool:
    """Of a holder on the same machine the action plugin knows whether he lives, however long he says nothing: a gate may wait for hours."""
    here = bool(holder["machine"]) and holder["machine"] == params["holder"]["machine"]
    lease = MISSED * holder.get("heartbeat", 0)
    # A lock host that has just been booted could not hear him: the monotonic clock counts from there.
    if not lease or time.monotonic() < lease:
        lease = params["lease"]
    # A heartbeat in the future is from before the clock was set back.
    return bool(holder["run"] == params["dead"] or (not here and abs(now - holder["renewed"]) > lease))


def taken(found: Record | None, params: Record, now: float) -> Record:
    """The answer to who wants the lock. ``record`` is what is to be written, ``heartbeat`` what the action plugin is to begin."""
    # Where processes cannot be looked up, it would never end.
    heartbeat = params["heartbeat"] if params["holder"]["machine"] else 0
    me = {**params["holder"], "run": params["run"], "since": now, "heartbeat": heartbeat}
    if params.get("lock_hosts"):
        me["lock_hosts"] = sorted(params["lock_hosts"])
    if found and found["run"] != params["dead"] and all(found[key] == me[key] for key in WHO):
        # What he does now may outlive him.
        found = found if heartbeat else {**found, "heartbeat": 0}
        return {"changed": False, "run": found["run"], "since": found["since"], "taken_over": {}, "record": found}
    if found and not is_dead(found, params, now):
        return {
            "changed": False, "refused": True, "run": me["run"], "held_by": found,
            "msg": f"Another rollout works on this platform: {describe(found, now)}. "
            "Wait until it has ended, as `corrente deploy --wait` does. "
            f"If you know that it is dead: corrente playbook repair -e repair_lock={found['run']}, "
            f"or playbooks/repair.yml -e repair_lock={found['run']}",
        }  # fmt: skip
    msg = f"Took over the lock of a dead rollout: {describe(found, now)}." if found else ""
    return {"changed": True, "run": me["run"], "since": now, "taken_over": found or {}, "record": me, "heartbeat": heartbeat, "msg": msg}


def renewed(found: Record | None, params: Record, now: float) -> Record:
    if found and found["run"] == params["run"]:
        return {"changed": False, "run": found["run"], "since": found["since"], "record": found}
    msg = f"it was taken over by {describe(found, now)}" if found else "it was released by hand"
    return {"changed": False, "refused": True, "run": params["run"], "held_by": found or {}, "msg": f"This rollout has lost the lock of the platform: {msg}."}


def released(found: Record | None, params: Record, _now: float) -> Record:
    return {"changed": found is not None and found["run"] == params["run"], "run": params["run"]}


def left(found: Record | None, params: Record, now: float) -> Record:
    answer = released(found, params, now)
    # Without a machine no process is looked for.
    return {**answer, "record": {**found, "machine": "", "computer": "", "heartbeat": 0}} if found and answer["changed"] else answer


def note(deployments: Deployments, holder: Record, params: Record) -> None:
    """A full disk must not keep the lock from being released."""
    if params["intention"]:
        with contextlib.suppress(OSError):
            deployments.set_intention(holder, params["intention"])
    try:
        if params["checkout"] is not None:
            deployments.set_checkout(params["checkout"])
        if params["desired"]:
            stored.store(params["root"], params["desired"])
        if params["summary"]:
            deployments.add(holder, params["summary"])
    except OSError:
        if params["state"] == "renewed":
            raise


def act(path: str, params: Record, check: bool) -> Record:
    """Answer to who asks, and write what follows from it."""
    found, deployments = read(path), Deployments(params["root"])
    answer = {"taken": taken, "renewed": renewed, "released": released, "left": left}[params["state"]](found, params, round(time.time(), 3))
    record = answer.pop("record", None)
    if params["state"] == "taken":
        answer.update(deployed=deployments.checkout(), deployed_at=deployments.checkout_time())
        answer["desired"] = stored.read(params["root"])
    if check:
        return answer
    if found and found["run"] == params["run"]:
        note(deployments, found, params)
    elif found and answer.get("taken_over") and not params["outvoted"]:
        with contextlib.suppress(OSError):
            deployments.add(found, {**deployments.intention_of(found), "outcome": "interrupted"})
    if record and params["state"] == "renewed":
        # It has to work on a full disk too.
        os.utime(path)
    elif record:
        record.pop("renewed", None)
        write_file(path, TreeFile("lock.json", json.dumps(record, sort_keys=True).encode("utf-8"), "0644"), ROOT)
    elif params["state"] == "released" and answer["changed"]:
        os.unlink(path)
        sync_directory(os.path.dirname(path))
    return answer


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["taken", "renewed", "released", "left"], "default": "taken"},
            "run": {"type": "str"},
            "heartbeat": {"type": "float", "default": 0},
            "lease": {"type": "int", "default": LEASE},
            "root": {"type": "path", "default": "/srv/platform"},
            "holder": {"type": "dict", "default": {}},
            "dead": {"type": "str", "default": ""},
            "outvoted": {"type": "bool", "default": False},
            "lock_hosts": {"type": "dict", "default": {}},
            "desired": {"type": "dict"},
            "checkout": {"type": "dict"},
            "summary": {"type": "dict"},
            "intention": {"type": "dict"},
            "arriving": {"type": "bool", "default": False},
        },
        required_if=[("state", "renewed", ["run"]), ("state", "released", ["run"]), ("state", "left", ["run"])],
        supports_check_mode=True,
    )
    params = module.params
    path = lock_path(params["root"])
    folder = os.path.dirname(path)
    if params["state"] == "taken" and (newer := stored_format.refusal("The lock host", stored_format.read(folder))):
        module.fail_json(msg=newer)
    if not module.check_mode:
        disks.use_reserves(params["root"])
        os.makedirs(folder, 0o755, exist_ok=True)
    elif not os.path.isdir(folder):
        module.exit_json(changed=params["state"] == "taken", run=params["run"], taken_over={})
    # Two who ask at once come one after the other. The kernel ends this lock with the process, whatever becomes of it.
    with locked(folder):
        is_exempt = params["state"] != "taken" or (params["arriving"] and moves.is_awaited())
        if not is_exempt and (objection := moves.objection()):
            module.fail_json(msg=f"Nothing was changed. {objection}")
        answer = act(path, params, module.check_mode)
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
