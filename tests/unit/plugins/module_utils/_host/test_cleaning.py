# SPDX-License-Identifier: GPL-3.0-or-later
"""Which images may go."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import reports
from ansible_collections.novacorrente.platform.plugins.module_utils._host import cleaning, unused_images

NOW = 10 * unused_images.GRACE


def digest(letter):
    return f"sha256:{letter * 64}"


def stored(letter, age, name="app-web", tags=()):
    return unused_images.Stored(name, digest(letter), [f"{name}-{letter * 16}", *tags], NOW - age)


@pytest.mark.parametrize(
    ("image", "goes"),
    [
        (stored("b", 200), True),
        (stored("b", 50), False),
        (stored("b", 200, tags=["by-hand"]), False),
        (stored("b", NOW, "postgresql"), False),
        (stored("a", NOW, "app-worker"), False),
        (stored("b", 200, "preview-web"), False),
        (stored("b", NOW, "preview-web"), True),
    ],
)
def test_the_registry(image, goes):
    assert unused_images.in_registry([stored("a", 100), image], {digest("a")}, {"postgresql"}, NOW) == [image] * goes


@pytest.mark.parametrize(
    ("repository", "letter", "tags", "goes"),
    [
        ("r:5000/app-web", "b", [], True),
        ("r:5000/preview-web", "b", None, True),
        ("r:5000/app-web", "b", [f"r:5000/app-web@{digest('b')}"], True),
        ("r:5000/app-web", "a", [], False),
        ("r:5000/app-web", "b", ["mine:1"], False),
        ("somebody/else", "b", [], False),
        ("redis", "b", [], False),
    ],
)
def test_the_engine(repository, letter, tags, goes):
    kept = [f"r:5000/app-web:1@{digest('a')}", f"docker.io/library/redis@{digest('c')}"]
    listed = {"RepoDigests": [f"{repository}@{digest(letter)}"], "RepoTags": tags}
    assert unused_images.in_engine([listed], kept, {"redis"}) == listed["RepoDigests"] * goes


def test_a_tier_that_a_run_has_not_seen_keeps_its_images(tmp_path):
    cleaning.updated_needs(str(tmp_path), {"web": ["1"], "api": ["2"], "gone": ["3"]}, ["redis"])
    found = cleaning.updated_needs(str(tmp_path), {"web": ["4"], "api": None, "new": None}, [])
    assert found == {"tiers": {"web": ["4"], "api": ["2"], "new": None}, "spared": ["redis"]}


def test_only_the_reports_of_old_runs_go(tmp_path):
    names = [f"20260101T{number:06}-abcd" for number in range(reports.KEPT + 2)]
    for name in ["0-mine", *names]:
        (tmp_path / name).mkdir()
    reports.remove_old_runs(str(tmp_path))
    assert sorted(path.name for path in tmp_path.iterdir()) == ["0-mine", *names[2:]]
