# SPDX-License-Identifier: GPL-3.0-or-later
"""An API with PostgreSQL and Redis, and a frontend that is built with its address, replace the deployed example."""

import pytest
from own_applications import FORECAST

from harness import demo, own_site, support, visitors

pytestmark = [pytest.mark.long, pytest.mark.rare]


def test_the_example_is_replaced():
    version = own_site.write_release("forecast", "forecast/backend")
    own_site.write_frontend("forecast/frontend")
    own_site.replace_example(FORECAST, "postgresql")
    assert own_site.get("/api/") == version and visitors.ask("/") == (200, f"https://{support.domain()}/api\n")
    demo.typed("corrente status")


def test_a_release_fails_no_request():
    version = own_site.write_release("forecast", "forecast/backend")
    with own_site.writing("/api/forecasts") as writes:
        demo.typed("corrente deploy")
    writes.assert_none_failed("a release")
    assert own_site.get("/api/") == version
