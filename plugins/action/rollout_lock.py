# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import functools
import json
import os
import shlex
import signal
import time
import typing as t

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import lock_path
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import delegates, hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder, majority

NOT_HELD = 73  # an exit code that neither ssh nor sudo has


class ActionModule(ActionBase):
    """Tells the module who asks, checks a holder on this controller, and counts the answers of the lock hosts."""

    TRANSFERS_FILES = False
    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args, self._variables = dict(self._task.args), task_vars or {}
        self._host = functools.cache(lambda name: delegates.on_host(self, name, self._variables))
        # Actions run in a worker; its parent lives as long as the playbook.
        self._playbook = os.getppid()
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
            self._keep_renewing(roots, answer["run"], seconds)
        result.update(answer)
        return result

    @functools.cached_property
    def _holder(self) -> dict[str, t.Any]:
        return holder.described(self._playbook, self._variables)

    def _ask(self, host: str, given: dict[str, t.Any]) -> dict[str, t.Any]:
        only_renews = given.get("state") == "renewed" and not any(name in given for name in majority.NOTES)
        if only_renews and not self._task.check_mode:
            # The module explains a refusal.
            answer = self._touch(host, given)
            if answer.get("lost") or "since" in answer:
                return answer
        return self._host(host).module("novacorrente.platform.rollout_lock", {**given, "holder": self._holder})

    def _keep_renewing(self, roots: t.Mapping[str, str], run: str, seconds: float) -> None:
        """Leave a process behind that renews the lock as long as the playbook lives and holds it. Its tasks cannot: a gate may wait for hours."""
        if os.fork():
            return
        try:
            if cause := majority.Lock(roots, self._touch, hosts_off.names()).keep(run, seconds, self._ends_within):
                # A worker has no terminal of its own.
                with contextlib.suppress(OSError), open(f"/proc/{self._playbook}/fd/2", "a") as errors:
                    print(f"\n{cause}", file=errors)
                os.kill(self._playbook, signal.SIGTERM)
        finally:
            # What called this belongs to the worker.
            os._exit(0)

    def _ends_within(self, seconds: float) -> bool:
        time.sleep(seconds)
        return holder.is_gone(self._holder)

    def _touch(self, host: str, given: dict[str, t.Any]) -> dict[str, t.Any]:
        """Say that the holder still lives: the file's time tells when he was last heard of.

        By the shell, as a rollout does it before each member: an execution of the module would cost a second.
        """
        path = shlex.quote(lock_path(given["root"]))
        # Without its folder, as before a disk is mounted, nothing is known.
        lost = f'test -d "$(dirname {path})" && exit {NOT_HELD}'
        command = f"if grep -F -e {shlex.quote(given.get('run', ''))} {path}; then touch -c {path}; else {lost}; fi"
        try:
            answer = self._host(host).command(command)
        except (AnsibleError, OSError) as error:
            return {"failed": True, "msg": str(error)}
        if answer.get("lost"):
            return answer
        with contextlib.suppress(ValueError):
            found = json.loads(answer["stdout"])
            if answer["rc"] == 0 and found["run"] == given["run"]:
                return {"changed": False, "run": found["run"], "since": found["since"]}
        return {"failed": True, "refused": answer["rc"] == NOT_HELD, "msg": answer["stderr"]}
