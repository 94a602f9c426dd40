# SPDX-License-Identifier: GPL-3.0-or-later
"""The journey deploys to the machine that runs it only where that machine is discarded afterwards."""

import pytest

from harness import runner_host

ASKED = {"E2E_RUNNER_ADDRESS": "192.0.2.4"}
HOSTED = {"RUNNER_ENVIRONMENT": "github-hosted"}


@pytest.mark.parametrize("machine", [{}, {"RUNNER_ENVIRONMENT": "self-hosted"}, {**HOSTED, "ACT": "true"}])
def test_any_other_machine_is_refused(machine):
    with pytest.raises(RuntimeError, match="only on a runner that GitHub hosts"):
        runner_host.address({**ASKED, **machine})


def test_a_hosted_runner_is_used_only_on_request():
    assert runner_host.address(HOSTED) == ""
    assert runner_host.address({**HOSTED, **ASKED}) == "192.0.2.4"
