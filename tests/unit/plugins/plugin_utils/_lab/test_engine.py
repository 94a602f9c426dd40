# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's requests to an engine that refuses them."""

from __future__ import annotations

from unittest import mock

import pytest
from docker.errors import APIError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._lab.engine import LabEngine

ARGUMENTS = {"name": "lab-a", "host_config": {"CapAdd": ["ALL"], "CapDrop": ["CAP_SYS_RESOURCE"]}}


def test_a_capability_that_the_engine_lacks_is_not_dropped():
    api = mock.Mock()
    api.create_container.side_effect = [APIError("invalid CapDrop: capability not supported by your kernel"), None]
    LabEngine(api, "lab").create(ARGUMENTS)
    api.create_container.assert_called_with(name="lab-a", host_config={"CapAdd": ["ALL"], "CapDrop": []})


def test_another_refusal_stands():
    api = mock.Mock()
    api.create_container.side_effect = [APIError("no space left on device"), None]
    with pytest.raises(APIError, match="no space"):
        LabEngine(api, "lab").create(ARGUMENTS)
