# SPDX-License-Identifier: GPL-3.0-or-later
"""A descriptor's update.refused may quote the wording of any release."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.refusals import names

BEFORE = b"services:\n  db:\n    command:\n      - serve\n      - --old\n    hostname: db1\n"
AFTER = b"services:\n  db:\n    command:\n      - serve\n      - --new\n      - --fast\n    init: true\n"


@pytest.mark.parametrize(
    ("difference", "is_named"),
    [
        ("db.command", True),
        ("db.command adds [--new", True),
        ("db.command with --fast", True),
        ("db.command without --old with --new", True),
        ("db.hostname without db1", True),
        ("db.init with true", True),
        ("db.command without --new", False),
        ("db.image with --new", False),
    ],
)
def test_a_difference_is_found_in_both_wordings(difference, is_named):
    why = "; ".join(change.full for change in describe("compose.yml", BEFORE, AFTER))
    assert names(why, difference) == is_named, why
