# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pathlib

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.render import list_tree


def test_what_python_compiled_is_no_file_of_a_role(tmp_path: pathlib.Path) -> None:
    for name in ("lib/b.py", "lib/__pycache__/b.cpython-313.pyc", "a.j2"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    assert list_tree(str(tmp_path)) == ["a.j2", "lib/b.py"]
