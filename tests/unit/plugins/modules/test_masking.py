# SPDX-License-Identifier: GPL-3.0-or-later
"""No module's result has the value of a no_log option, with any version of ansible-core."""

import importlib
import json
import pathlib

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args

from ansible_collections.novacorrente.platform.plugins.module_utils._base import masking

MODULES = pathlib.Path(masking.__file__).parents[2] / "modules"
SECRET = {"type": "str", "no_log": True}


class Specified(Exception):
    """Has a module's class and its options."""


def has_secret(options):
    return any(each.get("no_log") or has_secret(each.get("options", {})) for each in options.values())


def test_each_module_with_a_secret_masks_its_result(monkeypatch):
    def specify(module, argument_spec, **_options):
        raise Specified(type(module), argument_spec)

    monkeypatch.setattr(AnsibleModule, "__init__", specify)
    classes = {}
    for file in MODULES.glob("*.py"):
        if "\ndef main(" in file.read_text():
            with pytest.raises(Specified) as raised:
                importlib.import_module(f"ansible_collections.novacorrente.platform.plugins.modules.{file.stem}").main()
            if has_secret(raised.value.args[1]):
                classes[file.stem] = raised.value.args[0]
    assert "postgresql_gate" in classes
    assert [name for name, used in classes.items() if used is not masking.MaskingModule] == []


@pytest.mark.parametrize("ending", ["exit_json", "fail_json"])
def test_a_result_keeps_all_but_the_secrets(ending, capsys):
    options = {"password": SECRET, "unset": SECRET, "users": {"type": "list", "elements": "dict"}}
    options["users"]["options"] = {"password": SECRET}
    with patch_module_args({"password": "hunter2", "unset": "", "users": [{"password": "hunter2-and-more"}]}):
        module = masking.MaskingModule(argument_spec=options)
        with pytest.raises(SystemExit):
            getattr(module, ending)(msg="hunter2 is wrong", members=[{"said": ("no hunter2-and-more", 3, None, True)}])
    result = json.loads(capsys.readouterr().out)
    assert result["msg"] == "<secret> is wrong"
    assert result["members"] == [{"said": ["no <secret>", 3, None, True]}]
