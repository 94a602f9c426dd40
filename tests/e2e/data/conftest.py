# SPDX-License-Identifier: GPL-3.0-or-later
"""Each file makes later changes to a platform from `init`, under writes. Its tests go on from each other."""

import pytest

from harness import noting_site, user_project


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


@pytest.fixture(scope="module")
def notes():
    with user_project.project("notes", 1, "", noting_site.HOSTS, resumable=True) as project:
        made = noting_site.Notes(project)
        if not project.inventory().exists():
            made.init()
        made.edit(lambda apps: apps.setdefault("other", made.counter()))
        made.commit()
        made.corrente("deploy")
        yield made
