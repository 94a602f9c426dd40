# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificate authorities, and modules run in this process with their real input and output."""

from __future__ import annotations

import contextlib
import importlib
import io
import json
import typing as t

import pytest
from ansible.module_utils.testing import patch_module_args
from authority import Authority


@pytest.fixture(scope="session")
def authority(tmp_path_factory: pytest.TempPathFactory) -> Authority:
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture(scope="session")
def stranger(tmp_path_factory: pytest.TempPathFactory) -> Authority:
    """An authority that nobody trusts."""
    return Authority(tmp_path_factory.mktemp("stranger"))


@pytest.fixture
def run_module() -> t.Callable[..., dict[str, t.Any]]:
    """Runs a module of the collection with parameters, and returns the JSON that it prints, ``rc`` added."""

    # This file is loaded before the collection can be.
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.dispatch import addressed

    def run(name: str, **params: t.Any) -> dict[str, t.Any]:
        own = {key: params.pop(key) for key in list(params) if key.startswith("_ansible")}
        name, params = addressed(name, params)
        module = importlib.import_module(f"ansible_collections.novacorrente.platform.plugins.modules.{name}")
        output = io.StringIO()
        with patch_module_args({**params, **own}), contextlib.redirect_stdout(output), pytest.raises(SystemExit) as ended:
            module.main()
        result = json.loads(output.getvalue())
        # With this, ansible-core 2.22 tells the controller what to mask. Ansible and our sessions both remove it.
        result.pop("_ansible_new_secrets", None)
        return {**result, "rc": ended.value.code}

    return run
