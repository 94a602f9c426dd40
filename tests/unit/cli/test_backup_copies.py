# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente backups` says of the off-site copies."""

import types

from backup_program import settings_in

from ansible_collections.novacorrente.platform.programs.backup.listing import further_copies
from ansible_collections.novacorrente.platform.programs.backup_base.order import Snapshot
from corrente import recovery

OWN, BUCKET, OLD = (
    "rest:https://192.0.2.5:8440/backup",
    "s3:https://s3.example.org/bucket",
    "rest:https://user:hush@old.example.org/a",
)


def shown(**state):
    state = {"spans": [(10, 10), (20, 20)], "replays": False, "verified": None, "problems": [], **state}
    return [line.replace("1970-01-01T00:00:", "").strip() for line in recovery.lines_of(recovery.summary_of({"redis": state}), False)][3:]


def test_each_further_repository_is_up_to_date_behind_or_empty(tmp_path):
    settings = settings_in(tmp_path, repositories=(OWN, f"{BUCKET}/", OLD, f"{BUCKET}/other"))
    held = [(OWN, 10), (OWN, 20), (BUCKET, 20), (OLD, 10)]
    copies = [(types.SimpleNamespace(where=f"{path}/redis"), Snapshot("", 0, 1, end)) for path, end in held]
    assert shown(copies=further_copies(settings, "redis", copies, replays=False)) == [
        f"Copy in {BUCKET}: up to date, reaches 20Z",
        "Copy in rest:https://old.example.org/a: behind, reaches 10Z",
        f"No copy was found in {BUCKET}/other",
    ]


def test_a_restore_without_a_backup_is_not_up_to_date(tmp_path):
    settings = settings_in(tmp_path, repositories=(OWN, BUCKET))
    copies = [(types.SimpleNamespace(where=f"{BUCKET}/redis"), Snapshot("", 0, 20, 20, tags=(("replaced", "1"),)))]
    assert shown(restored=20, copies=further_copies(settings, "redis", copies, replays=False)) == [
        "The restore of 20Z has no backup yet. A recovery would return to the data from before it.",
        f"Copy in {BUCKET}: lacks the restore of 20Z, reaches 20Z",
    ]


def test_a_missing_copy_is_reported_only_if_the_host_says_so():
    assert shown(copies=[])[0].startswith("There is no off-site copy")
    assert shown() == []
