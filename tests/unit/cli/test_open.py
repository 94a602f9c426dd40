# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the tunnel of the verb open leads."""

from unittest import mock

import pytest

from corrente.commands.pages import place_of
from corrente.errors import Failure

ONE_HOST = {"platform_dashboards": False, "platform_small_monitoring": True}


def inventory(stores=("logsearch", "tracestore"), **changes):
    values = {"platform_dashboards": True, "prometheus_portal_port": "9443", **changes}
    made = mock.Mock(groups={"prometheus": ["ops1", "ops2"]}, catalog={name: {"hosts": ["ops2"]} for name in stores})
    made.value = lambda name, **_where: values.get(name)
    made.view().flag = lambda _host, name: values[name]
    return made


@pytest.mark.parametrize(
    ("page", "changes", "place"),
    [
        ("overview", {}, ("ops1", 9443, "/consoles/index.html")),
        ("logs", {}, ("ops2", 9443, "/logs/")),
        ("traces", {}, ("ops2", 9443, "/zipkin/")),
        ("alerts", {}, ("ops1", 9443, "/alertmanager/")),
        ("alerts", {"platform_dashboards": False}, ("ops1", 9093, "/")),
        ("overview", ONE_HOST, ("ops1", 9090, "/consoles/index.html")),
        ("metrics", {"platform_dashboards": False}, ("ops1", 9090, "/")),
    ],
)
def test_a_page_is_opened_where_it_runs(page, changes, place):
    assert place_of(inventory(**changes), page) == place


@pytest.mark.parametrize(
    ("page", "changes", "message"),
    [
        ("logs", {"stores": ()}, "no page for logs"),
        ("logs", {"platform_dashboards": False}, "turned off"),
        ("traces", {"stores": (), "platform_traces_endpoint": "https://a.test"}, "your own system"),
        ("grafana", {}, "does not run Grafana"),
    ],
)
def test_a_page_that_is_off_is_refused(page, changes, message):
    with pytest.raises(Failure, match=message):
        place_of(inventory(**changes), page)
