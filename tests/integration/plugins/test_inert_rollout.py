# SPDX-License-Identifier: GPL-3.0-or-later
"""The actions of a rollout print foreign text as text, also with Ansible's own callback."""

from plays import HERE, run_playbook, write_files

ACTION = """
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import RolloutAction

LOG = "ol\\xe1 \\x1b]0;title\\x07\\n::error::a"


class ActionModule(RolloutAction):
    def do_quote(self):
        self._display.display(LOG)
        self._display.warning(LOG)
        return {"failed": True, "msg": LOG}
"""


def test_messages_warnings_and_failures_are_inert(tmp_path):
    play = [{"hosts": "all", "gather_facts": False, "tasks": [{"quote": {"do": "quote"}}]}]
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE}}}, "play.yml": play})
    (tmp_path / "action_plugins").mkdir()
    (tmp_path / "action_plugins/quote.py").write_text(ACTION)
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml")
    assert code == 2 and shown.count("olá \\x1b]0;title\\x07\n\\x3a:error::a") >= 3, shown
    assert "\x1b]" not in shown and "::error" not in shown
