# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics that the collector computes and writes."""

from __future__ import annotations

import datetime
import math

import pytest

from ansible_collections.novacorrente.platform.programs.watch import metrics, readings, rollouts
from ansible_collections.novacorrente.platform.programs.watch.metrics import Sample


def test_any_label_survives_the_text_format():
    samples = [Sample("a", 1e-7, {"text": 'a "b" \\n\n} 1, c="\u2028'}), Sample("b_total", math.inf, {})]
    assert list(metrics.parse("# HELP a\n" + metrics.text_of([*samples, samples[0]]))) == samples


def test_a_delay_that_is_meant_is_no_lag():
    now = datetime.datetime.now(datetime.UTC)
    members = [{"_id": 0, "state": 1, "optimeDate": now}, {"_id": 1, "state": 2, "self": True, "optimeDate": now - datetime.timedelta(seconds=3605)}]
    config = {"members": [{"_id": 0}, {"_id": 1, "secondaryDelaySecs": 3600}]}
    assert [sample.value for sample in readings.mongodb_replication({"members": members}, config)] == [2, True, 5]
    assert [sample.value for sample in readings.mongodb_replication({"members": members[1:]}, config)] == [2, False]


@pytest.mark.parametrize("parts", [{"inactive_file": 30}, {"inactive_file": 1, "total_inactive_file": 30}], ids=["cgroup v2", "cgroup v1"])
def test_a_containers_memory_is_without_its_cache(parts):
    stats = {"memory_stats": {"usage": 100, "stats": parts}, "cpu_stats": {"cpu_usage": {"total_usage": 2e9}}}
    found = readings.container({"State": {"Status": "running"}, "RestartCount": 4, "HostConfig": {"Memory": 200}}, stats)
    assert [sample.value for sample in found] == [True, 4, 200, 70, 2]


def test_only_the_newest_rollouts_are_kept(tmp_path):
    for number in range(22):
        rollouts.record(tmp_path, {"run": f"run-{number}", "outcome": "succeeded", "started": number, "text": "", "report": "page"}, number)
    runs = {sample.labels["run"] for sample in metrics.parse((tmp_path / "metrics/rollouts.prom").read_text())}
    assert runs == {path.stem for path in (tmp_path / "rollouts").iterdir()} == {f"run-{number}" for number in range(2, 22)}
    with pytest.raises(ValueError, match="run is '../x'"):
        rollouts.record(tmp_path, {"run": "../x"}, 0)
