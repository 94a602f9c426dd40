# SPDX-License-Identifier: GPL-3.0-or-later
"""What the driver and the command say of a program that has failed without a word on its standard error."""

from unittest import mock

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.answers import ProgramAnswer
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.calls import Call
from corrente.errors import Failure
from corrente.layout import Host
from corrente.remote import VIEW, Remote

FAILED = "The command `platform-backup check redis` has failed on b1 with exit status 137"


@pytest.mark.parametrize(
    ("stdout", "stderr", "cause"),
    [
        ("", "", f"{FAILED}, and has printed nothing."),
        ("redis://a:b@c is gone\n", "\n", f"{FAILED}:\nredis://<secret>@c is gone"),
        ("progress", "No space.\n", "No space."),
    ],
)
def test_the_driver_names_the_command_and_its_host(stdout, stderr, cause):
    site = mock.Mock(checks=False)
    site.session.return_value.command.return_value = {"failed": True, "rc": 137, "stdout": stdout, "msg": stderr}
    work = Driver(site, mock.Mock(), {}).prepare(Call(command="platform-backup check redis", host="b1"))
    assert ProgramAnswer(work()).cause == cause


def test_a_verb_on_a_host_is_named(tmp_path):
    ssh = tmp_path / "ssh"
    ssh.write_text('#!/bin/sh\ncase "$*" in *history*) echo half done; exit 137 ;; esac\n')
    ssh.chmod(0o755)
    with pytest.raises(Failure, match=r"a: `platform-view history` has failed with exit status 137.\nhalf done"):
        Remote(mock.Mock(root=tmp_path), Host("a", [str(ssh)], "")).ask(VIEW, "history")
