# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import json
import os
import shlex
import time
import typing as t

from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import lock_path
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import CachedModuleAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import holder

NOT_HELD = 73  # an exit code that neither ssh nor sudo has


class ActionModule(CachedModuleAction):
    """Tells the module who asks, and checks a holder on this controller."""

    TRANSFERS_FILES = False
    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args = dict(self._task.args)
        only_renews = args.get("state") == "renewed" and "checkout" not in args
        if only_renews and not self._task.check_mode and (still := self._renew(args)):
            result.update(still)
            return result
        # Actions run in a worker; its parent lives as long as the playbook.
        args["holder"] = holder.described(os.getppid(), task_vars or {})
        if args.get("state", "taken") == "taken":
            args["run"] = holder.new_run()

        def ask(given: dict[str, t.Any]) -> dict[str, t.Any]:
            return dict(self._execute_module("novacorrente.platform.rollout_lock", given, task_vars=task_vars))

        answer = holder.ask_for_lock(ask, args)
        if answer.pop("refused", False):
            if self._task.check_mode:
                answer["warnings"] = [*answer.get("warnings", []), answer["msg"]]
            else:
                answer["failed"] = True
        elif answer.get("taken_over"):
            answer["warnings"] = [*answer.get("warnings", []), answer["msg"]]
        if (seconds := answer.pop("heartbeat", 0)) and not self._task.check_mode:
            self._keep_renewing(args, seconds)
        result.update(answer)
        return result

    def _keep_renewing(self, args: dict[str, t.Any], seconds: float) -> None:
        """Leave a process behind that renews the lock as long as the playbook lives and holds it. Its tasks cannot: a gate may wait for hours."""
        if os.fork():
            return
        try:
            due = time.monotonic() + seconds
            while not holder.is_gone(args["holder"]):
                if time.monotonic() >= due:
                    # The lock host may be away for a while, as when it is rebooted.
                    with contextlib.suppress(AnsibleError, OSError):
                        if self._touch(args)["rc"] == NOT_HELD:
                            return
                    due = time.monotonic() + seconds
                time.sleep(min(seconds, 1))
        finally:
            # What called this belongs to the worker.
            os._exit(0)

    def _touch(self, args: dict[str, t.Any]) -> dict[str, t.Any]:
        """Say that the holder still lives: the file's time tells when he was last heard of. The answer has ``rc``, and the lock as ``stdout``.

        By the shell, as a rollout does it before each member: an execution of the module would cost a second.
        """
        path = shlex.quote(lock_path(args.get("root", "/srv/platform")))
        # Without its folder, as before a disk is mounted, nothing is known.
        lost = f'test -d "$(dirname {path})" && exit {NOT_HELD}'
        command = f"if grep -F -e {shlex.quote(args.get('run', ''))} {path}; then touch -c {path}; else {lost}; fi"
        return dict(self._low_level_execute_command(command, executable="/bin/sh"))

    def _renew(self, args: dict[str, t.Any]) -> dict[str, t.Any] | None:
        """The answer to a holder who renews the lock. None where he is not the holder, which the module explains."""
        answer = self._touch(args)
        with contextlib.suppress(ValueError):
            found = json.loads(answer["stdout"])
            if answer["rc"] == 0 and found["run"] == args["run"]:
                return {"changed": False, "run": found["run"], "since": found["since"]}
        return None
