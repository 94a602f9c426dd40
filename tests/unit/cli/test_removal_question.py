# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment asks on a terminal before it removes an application."""

import contextlib
from unittest import mock

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result
from corrente import changes, confirmation
from corrente.errors import Failure


@pytest.mark.parametrize(
    ("is_terminal", "answer", "fails_later", "confirmed", "error"),
    [
        (True, True, False, [None, "blog,web"], ""),
        (True, True, True, [None, "blog,web"], "A gate has failed"),
        (True, False, False, [None], "Put blog, web back"),
        (False, True, False, [None], "Refused"),
    ],
    ids=["yes", "yes, and then a failure", "no", "no terminal"],
)
def test_the_question(monkeypatch, is_terminal, answer, fails_later, confirmed, error):
    def attempt(_full, _before_playbook):
        tried.append(deployment.options.get("remove_apps"))
        deployment.is_valid = True
        if not tried[-1]:
            run_result.note(unconfirmed=["blog", "web"])
            raise Failure("Refused.")
        if fails_later:
            raise Failure("A gate has failed.")

    deployment, tried, question = changes.Deployment(mock.Mock(), ""), [], mock.Mock(return_value=answer)
    monkeypatch.setattr(deployment, "attempt", attempt)
    monkeypatch.setattr(changes.os, "isatty", lambda _descriptor: is_terminal)
    monkeypatch.setattr(confirmation.click, "confirm", question)
    with pytest.raises(Failure, match=error) if error else contextlib.nullcontext():
        deployment.run(full=False)
    assert tried == confirmed and question.call_count == is_terminal
    # `scale` and the like undo their edit unless something was rolled out.
    assert deployment.is_valid == (len(tried) == 2)
