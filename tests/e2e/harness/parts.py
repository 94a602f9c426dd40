# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the files of one part in tests/parts.yml share a platform, and go on from each other in the part's order."""

import pytest
import yaml

from harness import support

PARTS = yaml.safe_load((support.REPO / "tests/parts.yml").read_text())


def place_of(path):
    """Returns the part that runs this file, and the file's position in it. A file without a part is alone."""
    file = path.relative_to(support.REPO).as_posix()
    for name, part in PARTS.items():
        if file in part["run"]:
            return name, part["run"].index(file)
    return file, 0


def give_part(metafunc, fixture):
    """Makes the part a parameter of the fixture, which then ends when a run of a whole folder reaches the next part."""
    if fixture in metafunc.fixturenames:
        part, _position = place_of(metafunc.definition.path)
        metafunc.parametrize(fixture, [pytest.param(part, id=pytest.HIDDEN_PARAM)], indirect=True, scope="session")


def put_in_order(items, folder):
    own = [number for number, item in enumerate(items) if item.path.parent == folder]
    ordered = sorted((items[number] for number in own), key=lambda item: place_of(item.path))
    for number, item in zip(own, ordered, strict=True):
        items[number] = item


def tests_of(request):
    """Returns the selected tests of the part that such a fixture serves."""
    return [item for item in request.session.items if place_of(item.path)[0] == request.param]
