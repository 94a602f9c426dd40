# SPDX-License-Identifier: GPL-3.0-or-later
"""A prepared restore, which waits for its order in a process of its own."""

import contextlib
import os
import signal

import pytest
from backup_program import code, settings_in

from ansible_collections.novacorrente.platform.programs.backup.waiting import Waiting
from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure

pytestmark = pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning")
REQUEST = {"tiers": ("redis",)}


def die(*_order):
    os.kill(os.getpid(), signal.SIGKILL)


def refuse(*_order):
    raise Failure("NO_ROOM", "The disk is full.")


@pytest.fixture
def waiting(tmp_path):
    found = Waiting(settings_in(tmp_path))
    yield found
    found.cancel()


def prepared(waiting, load=lambda: None, exchange=dict):
    """Returns the lines of progress and the problem. The file `staged` stands for the prepared data."""
    staged = waiting.folder.with_name("staged")

    @contextlib.contextmanager
    def prepare(say):
        say("loading")
        load()
        staged.touch()
        try:
            yield exchange
        finally:
            staged.unlink()

    answers = [waiting.start(REQUEST, prepare)]
    while answers[-1]["working"]:
        answers.append(waiting.follow())
    return [line for answer in answers for line in answer["lines"]], answers[-1]["problem"]


def test_the_order_is_carried_out_once(waiting):
    assert prepared(waiting) == (["loading"], "")
    assert waiting.finish(REQUEST, {"name": "r1"}) == {"name": "r1"}
    assert waiting.finish(REQUEST, {"name": "r2"}) is None


def test_another_request_cancels_it(waiting, tmp_path):
    prepared(waiting)
    assert (tmp_path / "staged").exists()
    assert waiting.finish({"tiers": ("minio",)}, {}) is None
    assert not (tmp_path / "staged").exists() and not waiting.is_alive()


@pytest.mark.parametrize(("fault", "expected"), [(refuse, "NO_ROOM"), (die, "KILLED")])
def test_a_failed_preparation_is_reported_and_takes_no_order(waiting, fault, expected):
    assert prepared(waiting, load=fault)[1].startswith(f"{expected}: ")
    assert waiting.finish(REQUEST, {}) is None


@pytest.mark.parametrize(("fault", "expected"), [(refuse, "NO_ROOM"), (die, "KILLED")])
def test_a_failed_exchange_is_not_begun_again(waiting, fault, expected):
    prepared(waiting, exchange=fault)
    assert code(lambda: waiting.finish(REQUEST, {})) == expected
