# SPDX-License-Identifier: GPL-3.0-or-later
"""Renews the lock for as long as a playbook lives and holds it. Its tasks cannot, since a gate may wait for hours."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import shlex
import signal
import time
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ...module_utils._base.journal import lock_path
from .._base import delegates, hosts_off
from .._rollout.lock import holder, majority
from .session import Answer

# An exit status that neither ssh nor sudo has.
NOT_HELD = 73


class Heartbeat:
    def __init__(self, action: ActionBase, variables: Answer) -> None:
        self.host = functools.cache(lambda name: delegates.on_host(action, name, variables))
        # Actions run in a worker, whose parent lives as long as the playbook.
        self.playbook = os.getppid()
        self.holder = functools.cache(lambda: holder.described(self.playbook, variables))

    def start(self, roots: t.Mapping[str, str], run: str, seconds: float) -> None:
        """Leaves a process behind, which stops the playbook if the lock is lost."""
        if os.fork():
            return
        try:
            if cause := majority.Lock(roots, self.touch, hosts_off.names()).keep(run, seconds, self.ends_within):
                # A worker has no terminal of its own.
                with contextlib.suppress(OSError), open(f"/proc/{self.playbook}/fd/2", "a") as errors:
                    print(f"\n{cause}", file=errors)
                os.kill(self.playbook, signal.SIGTERM)
        finally:
            # What has called this belongs to the worker.
            os._exit(0)

    def ends_within(self, seconds: float) -> bool:
        time.sleep(seconds)
        return holder.is_gone(self.holder())

    def touch(self, host: str, given: Answer) -> Answer:
        """Sets the time of the lock's file, which tells when its holder was last heard of. A module would be slower."""
        path = shlex.quote(lock_path(given["root"]))
        # Without its folder, as before a disk is mounted, nothing is known.
        lost = f'test -d "$(dirname {path})" && exit {NOT_HELD}'
        command = f"if grep -F -e {shlex.quote(given.get('run', ''))} {path}; then touch -c {path}; else {lost}; fi"
        try:
            answer = self.host(host).command(command)
        except (AnsibleError, OSError) as error:
            return {"failed": True, "msg": str(error)}
        if answer.get("lost"):
            return answer
        with contextlib.suppress(ValueError):
            found = json.loads(answer["stdout"])
            if answer["rc"] == 0 and found["run"] == given["run"]:
                return {"changed": False, "run": found["run"], "since": found["since"]}
        return {"failed": True, "refused": answer["rc"] == NOT_HELD, "msg": answer["stderr"]}
