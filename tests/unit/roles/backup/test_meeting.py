# SPDX-License-Identifier: GPL-3.0-or-later
"""The cuts of several stores during one pause, and the tags that record them."""

import concurrent.futures
import contextlib

import pytest

from ansible_collections.novacorrente.platform.programs.backup import cuts, together
from ansible_collections.novacorrente.platform.programs.backup_base.meeting import Cut, Meeting
from ansible_collections.novacorrente.platform.programs.backup_base.order import Snapshot


def cut(meeting, store, events):
    with Cut(meeting, store).taken():
        events.append(store)


def miss(meeting, store, _events):
    meeting.leave(store)


def fail(meeting, store, _events):
    with meeting.cut(store):
        raise OSError


def outlast(meeting, store, events):
    with meeting.cut(store):
        while "resumed" not in events:
            meeting.ended.wait(0.01)


@pytest.mark.parametrize(
    ("second", "has_held", "loose"),
    [(cut, True, []), (cut, False, ["a", "b"]), (miss, True, ["b"]), (fail, True, ["b"]), (outlast, True, ["b"])],
)
def test_only_a_cut_within_the_pause_is_exact(second, has_held, loose):
    meeting, events = Meeting("ab", 1 if second is outlast else 60), []

    @contextlib.contextmanager
    def pause():
        events.append("paused")
        yield lambda: has_held
        events.append("resumed")

    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        pool.submit(cut, meeting, "a", events)
        pool.submit(second, meeting, "b", events)
        meeting.conduct(pause)
    assert (events[0], events[-1], meeting.loose) == ("paused", "resumed", loose) and "a" in events


def test_a_pause_that_fails_leaves_no_store_waiting():
    meeting, events = Meeting("a", 60), []
    with concurrent.futures.ThreadPoolExecutor(1) as pool, pytest.raises(ZeroDivisionError):
        pool.submit(cut, meeting, "a", events)
        meeting.conduct(lambda: 1 / 0)
    assert (events, meeting.loose) == (["a"], ["a"])


def test_the_tags_of_a_snapshot_have_its_moment():
    meeting = Meeting(["redis", "mongodb", "volumes"], 2)
    meeting.time, meeting.loose, meeting.logs = 100.25, ["redis"], {"mongodb": [101, 100, 7]}
    snapshot = Snapshot("", 0, 100.3, 100.3, tags=tuple(cuts.tags_of(meeting, ["volumes"]).items()))
    log = {"moments": {"mongodb": 101}, "positions": {"mongodb": [100, 7]}}
    assert cuts.cut_in(snapshot) == {"name": "100.250", "end": 100.3, "loose": ["redis", "volumes"], **log}


@pytest.mark.parametrize("tags", [{}, {"moment": "1"}, {"moment": "1", "loose": "", "log.mongodb": "soon"}])
def test_other_tags_are_no_moment(tags):
    assert cuts.cut_in(Snapshot("", 0, 1, 1, tags=tuple(tags.items()))) is None


@pytest.mark.parametrize(("inexact", "loose"), [([], []), (["plain"], ["minio"])])
def test_a_bucket_that_has_changed_after_the_pause_makes_the_point_inexact(inexact, loose):
    meeting, part = Meeting(["minio"], 5), concurrent.futures.Future()
    meeting.loose = []
    part.set_result(together.Part(1.0, ["plain"], (), inexact))
    work = together.Together(None, {"minio": ["plain"]}, together.ROLLOUT, parts={"minio": part})
    assert work.point_of(meeting, 0)["loose"] == loose
