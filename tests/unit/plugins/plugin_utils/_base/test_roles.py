# SPDX-License-Identifier: GPL-3.0-or-later
"""How roles are read."""

from __future__ import annotations

import pathlib

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import load_roles


def test_roles_are_read_with_their_dependencies(tmp_path: pathlib.Path) -> None:
    for name in ("one", "two", "three"):
        (tmp_path / name / "meta").mkdir(parents=True)
    (tmp_path / "one/meta/argument_specs.yml").write_text("argument_specs: {main: {options: {one_a: {type: int}}}, other: {options: {one_b: {}}}}\n")
    (tmp_path / "one/meta/main.yml").write_text("dependencies: [{role: novacorrente.platform.two}, three]\n")
    (tmp_path / "one/templates/x").mkdir(parents=True)
    (tmp_path / "one/templates/x/secret.j2").write_text("{{ two_password }}\n")
    (tmp_path / "two/meta/argument_specs.yml").write_text("argument_specs: {main: {}}\n")
    roles = load_roles(str(tmp_path))
    assert sorted(roles) == ["one", "two"]
    assert set(roles["one"].options) == {"one_a", "one_b"}
    assert roles["one"].dependencies == ("two", "three")
    assert "two_password" in roles["one"].words and not roles["two"].words
