# SPDX-License-Identifier: GPL-3.0-or-later
"""When an application whose containers run is not healthy."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host import serving

READY = {"ready": True, "health": {"passed": True}}
UNTESTED = {"ready": False, "health": {"passed": True}}
SICK = {"ready": False, "health": {"passed": False, "status": 503}}
DEAF = {"ready": False, "health": {"passed": False, "status": 0}}


@pytest.mark.parametrize(
    ("replica", "tested", "other", "state", "words"),
    [
        (READY, 200, 404, None, ""),
        (READY, 302, 501, None, ""),
        (READY, 401, serving.SILENT, None, ""),
        (READY, 500, 200, "answers 500", "shop answers 500 to GET example.org/."),
        (READY, 501, 200, "answers 501", "GET example.org/."),
        (READY, 200, 503, "answers 503", "GET example.org/api/."),
        (READY, serving.SILENT, 200, "no answer", "within 10 s"),
        (UNTESTED, 500, 500, "answers 500", "GET example.org/."),
        (UNTESTED, 200, 200, "not ready", "app2 of shop has not passed the smoke test"),
        (SICK, 200, 200, "not ready", "app2 of shop answers 503 on the path of the key health"),
        (DEAF, 503, 503, "not ready", "does not answer on its port"),
    ],
)
def test_the_state_of_an_application(replica, tested, other, state, words):
    pages = [{"host": "example.org", "path": path, "tested": path == "/"} for path in ("/", "/api/")]
    fault = serving.evaluate("shop", {"app": READY, "app2": replica}, list(zip(pages, (tested, other), strict=True)))
    assert (fault and fault.state) == state
    assert not fault or words in fault.text
