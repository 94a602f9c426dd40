# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps an encrypted copy of the CA and the record of verified backups on hosts."""

from __future__ import annotations

import os
import typing as t

from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base import stored_format
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import places
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.dispatch import addressed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._migration import project
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import copies, run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.exchange import Exchange, Sealed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.local import Local, report_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import root_login
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.placeholders import refuse_placeholders

ARGUMENTS = {
    "step": {"type": "str", "choices": ["begin", "fetch", "load", "seal", "store", "confirm", "report"], "required": True},
    "hosts": {"type": "raw", "default": []},
    "host": {"type": "str"},
    "source": {"type": "str", "default": ""},
    "root": {"type": "str", "default": "/srv/platform"},
    "platform": {"type": "str", "default": ""},
    "passphrase": {"type": "str", "no_log": True, "default": ""},
    "inventory": {"type": "path"},
    "pki": {"type": "path"},
    "verified_backup": {"type": "path"},
    "reports": {"type": "path"},
    "run": {"type": "str"},
}
Result = dict[str, t.Any]


class ActionModule(ActionBase):
    """Only fetch, store and report reach a host. A host that does not answer fails neither of the first two: the step that follows counts the answers."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> Result:
        result = super().run(tmp, task_vars)
        self._args = self.validate_argument_spec(argument_spec=ARGUMENTS)[1]
        self._variables = task_vars or {}
        try:
            return {**result, "changed": False, **getattr(self, f"_{self._args['step']}")()}
        # Returned and not raised: failed_when has no say about an exception, and no_log would hide its message.
        except copies.StateError as error:
            return {**result, "failed": True, "msg": " ".join([str(error), *(run.recall("errors") or {}).values()])}
        except OSError as error:
            return {**result, "failed": True, "msg": f"{error.filename}: {error.strerror}."}

    def _begin(self) -> Result:
        # The next task connects to the hosts. A playbook that does not validate needs only their addresses.
        only = "" if self._variables.get("begin_validates") else "ansible_host"
        if refused := refuse_placeholders(self._variables, only):
            return refused
        hosts, present = self._args["hosts"], self._variables["groups"]["all"]
        if not isinstance(hosts, list) or not all(host in present and hosts.count(host) == 1 for host in hosts):
            raise copies.StateError(f"Nothing was changed. platform_state_hosts is {hosts!r}. Accepted is a list of different hosts of the inventory.")
        if source := self._args["source"]:
            if not os.path.exists(source):
                raise copies.StateError(f"Nothing was changed. platform_inventory_source is {source!r}. Accepted is the inventory's path in the project.")
            if missing := sorted(set(InventoryManager(self._loader, [os.path.abspath(source)]).hosts) - set(present)):
                raise copies.StateError(
                    f"Nothing was changed. {source} has {', '.join(missing)}, and this job's inventory does not, so they would be treated as removed. "
                    "Enable the hosts in AWX, turn job slicing off, and sync the inventory."
                )
        run.note("begun", True)
        return {}

    def _ask(self, **arguments: str) -> str | None:
        """Notes and returns the host's copy. None stands for no answer."""
        host, arguments = self._args["host"], {"root": self._args["root"], **arguments}
        try:
            answer = self._state_copy(arguments) if "content" in arguments else self._read()
        except AnsibleError as error:
            answer = {"msg": str(error)}
        text = answer.get("content")
        errors = {name: said for name, said in (run.recall("errors") or {}).items() if name != host}
        run.note("errors", {**errors, host: f"{host}: {str(answer.get('msg')).strip()}"} if text is None else errors)
        run.note("answers", {**(run.recall("answers") or {}), host: text})
        return None if text is None else str(text)

    def _read(self) -> Result:
        answer = self._low_level_execute_command(copies.read_command(self._args["root"]), executable="/bin/sh")
        content = copies.read_in(answer["stdout"])
        host, error = self._args["host"], answer["stderr"] + answer["stdout"]
        if content is not None:
            run.note("formats", {**(run.recall("formats") or {}), host: stored_format.printed_in(answer["stdout"])})
            return {"content": content}
        if root_login.is_caused_by_root(error, self):
            return {"msg": root_login.refusal({host: self._variables["hostvars"][host]})}
        return {"msg": error}

    def _exchange(self) -> Exchange:
        given = self._args
        if not given["passphrase"]:
            raise copies.StateError("platform_state_hosts needs the secret platform_ca_passphrase, which is not defined.")
        local = Local(given["pki"], given["verified_backup"], places.home_of(given["inventory"]))
        return Exchange(local, given["hosts"], given["platform"], given["passphrase"])

    def _fetch(self) -> Result:
        return {"answered": self._ask() is not None}

    def _load(self) -> Result:
        if refusal := project.refusal(run.recall("formats") or {}, self._variables, self._templar):
            return {"failed": True, "msg": refusal}
        for warning in self._exchange().load(run.recall("answers") or {}):
            self._display.warning(warning)
        return {}

    def _seal(self) -> Result:
        exchange, answers = self._exchange(), run.recall("answers") or {}
        if self._task.check_mode or not (sealed := exchange.seal(answers)):
            return {"due": []}
        run.note("sealed", {"text": sealed.text, "state": sealed.state and vars(sealed.state)})
        return {"due": sealed.due(exchange.hosts, answers)}

    def _store(self) -> Result:
        text, seen = run.recall("sealed")["text"], run.recall("answers")[self._args["host"]]
        return {"changed": self._ask(content=text, replaces=copies.checksum(seen)) == text}

    def _confirm(self) -> Result:
        text, state = map(run.recall("sealed").get, ("text", "state"))
        self._exchange().confirm(Sealed(text, state and copies.State(**state)), run.recall("answers"))
        return {}

    def _report(self) -> Result:
        files = report_files(self._args["reports"], self._args["run"])
        if not files:
            return {}
        return self._state_copy({"root": self._args["root"], "reports": files})

    def _state_copy(self, arguments: Result) -> Result:
        module, given = addressed("state_copy", arguments)
        return dict(self._execute_module(f"novacorrente.platform.{module}", given, task_vars=self._variables))
