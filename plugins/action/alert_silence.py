# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import time
import typing as t

from ansible.module_utils.urls import open_url
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tunnel import divert
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory

ARGUMENTS = {
    "url": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["made", "expired"], "default": "made"},
    "id": {"type": "str"},
    "labels": {"type": "dict"},
    "seconds": {"type": "int", "default": 900},
    "comment": {"type": "str", "default": ""},
    "created_by": {"type": "str", "default": "ansible"},
    "username": {"type": "str"},
    "password": {"type": "str", "no_log": True},
    "ca_file": {"type": "path"},
}
WAIT_TIMEOUT = 5  # seconds, for an Alertmanager that does not answer: a rollout waits for it


def moment(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def silence(args: dict[str, t.Any], now: float) -> dict[str, t.Any]:
    """What Alertmanager's API takes for a silence."""
    return {
        "matchers": [{"name": name, "value": str(value), "isRegex": False, "isEqual": True} for name, value in args["labels"].items()],
        "startsAt": moment(now),
        "endsAt": moment(now + args["seconds"]),
        "createdBy": args["created_by"],
        "comment": args["comment"],
    }


class ActionModule(ActionBase):
    """Asks Alertmanager in the process of the controller; no module is executed."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(
            argument_spec=ARGUMENTS, required_if=[("state", "made", ["labels"]), ("state", "expired", ["id"])], required_together=[("username", "password")]
        )
        made = args["state"] == "made"
        result.update(changed=True, id="")
        if self._task.check_mode:
            return result
        divert(Inventory(task_vars or {}, self._templar).value("__platform_tunnel", ""))
        path, method = ("silences", "POST") if made else (f"silence/{args['id']}", "DELETE")
        try:
            answer = open_url(
                f"{args['url']}/api/v2/{path}",
                method=method,
                data=json.dumps(silence(args, time.time())) if made else None,
                headers={"Content-Type": "application/json"},
                timeout=WAIT_TIMEOUT,
                url_username=args["username"],
                url_password=args["password"],
                force_basic_auth=args["username"] is not None,
                ca_path=args["ca_file"],
            ).read()
            if made:
                result["id"] = json.loads(answer)["silenceID"]
        except Exception as exc:
            # Whatever it is, a rollout goes on. Errors name the address and no password.
            then = "alerts may come while it is worked on" if made else "it ends by itself"
            result.update(changed=False, warnings=[f"Alertmanager did not {'make' if made else 'end'} a silence ({exc}): {then}."])
        return result
