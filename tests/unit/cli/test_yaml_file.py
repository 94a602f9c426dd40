# SPDX-License-Identifier: GPL-3.0-or-later
"""A setting that `corrente grow` removes takes its comment with it."""

import pytest

from corrente.yaml_file import YamlFile


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("a: [x,  y]  # Ours.\n", "a: [x,  y, new]  # Ours.\n"),
        ("a:\n  # One.\n  - x  # Two.\nb: 1\n", "a:\n  # One.\n  - x  # Two.\n  - new\nb: 1\n"),
        ("a:\r\n- x\r\n", "a:\r\n- x\r\n- new\r\n"),
        ("a: []\n", "a: [new]\n"),
        ("a:\nb: 1\n", "a: [new]\nb: 1\n"),
        ("b: 1\n", "b: 1\na: [new]\n"),
        ("b: &l [x]\na: *l\n", "b: &l [x]\na: [x, new]\n"),
        ("a: &l [x]\nb: *l\n", "a: [x, new]\nb: [x]\n"),
    ],
)
def test_a_list_gets_an_item_and_keeps_its_comments(tmp_path, before, after):
    path = tmp_path / "main.yml"
    path.write_bytes(before.encode())
    file = YamlFile(path)
    file.append(["a"], "new")
    assert file.document.text == after
