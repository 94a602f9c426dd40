# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.heartbeat import Heartbeat
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder, majority


class ActionModule(ActionBase):
    """Tells the module who asks, checks a holder on this controller, and counts the answers of the lock hosts."""

    TRANSFERS_FILES = False
    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args, self._heartbeat = dict(self._task.args), Heartbeat(self, task_vars or {})
        roots = args.pop("lock_hosts", None) or {"": args.get("root", "/srv/platform")}
        lock = majority.Lock(roots, self._ask, hosts_off.names())
        if args.get("state", "taken") == "taken":
            args["run"] = holder.new_run()
        answer = lock.call(args)
        if answer.get("lost"):
            raise AnsibleConnectionFailure(f"{', '.join(roots) or 'The lock host'} cannot be reached.")
        if answer.pop("refused", False):
            if self._task.check_mode:
                answer["warnings"] = [*answer.get("warnings", []), answer["msg"]]
            else:
                answer["failed"] = True
        elif answer.get("taken_over"):
            answer["warnings"] = [*answer.get("warnings", []), answer["msg"]]
        if (seconds := answer.pop("heartbeat", 0)) and not self._task.check_mode:
            self._heartbeat.start(roots, answer["run"], seconds)
        result.update(answer)
        return result

    def _ask(self, host: str, given: dict[str, t.Any]) -> dict[str, t.Any]:
        only_renews = given.get("state") == "renewed" and not any(name in given for name in majority.NOTES)
        if only_renews and not self._task.check_mode:
            # The module explains a refusal.
            answer = self._heartbeat.touch(host, given)
            if answer.get("lost") or "since" in answer:
                return answer
        given = {**given, "holder": self._heartbeat.holder()}
        return self._heartbeat.host(host).module("novacorrente.platform._rollout_lock", given)
