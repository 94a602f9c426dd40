# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    """Ansible's module apt takes a second even if it has nothing to do, so it runs only for missing packages."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        variables, args = task_vars or {}, self._task.args
        # Without an installation in this run, the fact is from a cache.
        known = variables.get("ansible_facts", {}).get("platform_packages", ()) if "__host_ahead" in variables else ()
        if set(args["names"]) <= set(known):
            return {**result, "changed": False, "missing": []}
        result.update(self._execute_module("novacorrente.platform._packages", task_vars=task_vars))
        if result.get("failed") or args.get("background") or not result["missing"]:
            return result
        arguments = {
            "name": result["missing"],
            "state": "present",
            "install_recommends": False,
            "cache_valid_time": args.get("cache_valid_time", 86400),
            "lock_timeout": 120,
        }
        return {**result, **self._execute_module("ansible.builtin.apt", arguments, task_vars=task_vars)}
