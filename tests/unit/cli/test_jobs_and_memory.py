# SPDX-License-Identifier: GPL-3.0-or-later
"""The hint about memory, and a job that is run now in a cluster."""

import types
from unittest import mock

import pytest

from ansible_collections.novacorrente.platform.programs.ops.memory import usage_of
from corrente import jobs
from corrente.errors import Failure
from corrente.memory_hints import hints_of


@pytest.mark.parametrize("names", [("anon", "shmem", "file"), ("total_rss", "total_shmem", "total_cache")])
@pytest.mark.parametrize(("sizes", "is_named"), [((429, 0, 0), True), ((229, 200, 200), True), ((100, 0, 400), False)])
def test_only_memory_that_cannot_be_freed_gives_a_hint(names, sizes, is_named):
    parts = {name: mib << 20 for name, mib in zip(names, sizes, strict=True)}
    usage = usage_of({"memory_stats": {"limit": 512 << 20, "stats": parts}})
    found = hints_of([{"app": "shop", **usage}, {"app": "shop", "used_mib": 50, "limit_mib": 512}])
    assert [("429 of its 512 MiB" in line and "memory_mib: 768" in line) for line in found] == [True] * is_named


def cluster(earlier, outcome, phase):
    def job(kind):
        return {"status": {"conditions": [{"type": kind, "status": "True"}] if kind else []}}

    pod = {"status": {"phase": phase}}
    answers = {"jobs": {"items": [job(earlier)]}, "job": job(outcome), "pods": {"items": [pod]}}
    pods = mock.Mock(get=lambda kind, _which: answers[kind], tier=types.SimpleNamespace(name="nightly"))
    pods.name, pods.kubectl = "nightly", lambda *words: ["echo", *words]
    return pods


@pytest.mark.parametrize(("outcome", "status"), [("Complete", 0), ("Failed", 1)])
def test_a_job_in_a_cluster_ends_with_its_outcome(capfd, outcome, status):
    pods = cluster("Failed", outcome, "Succeeded")
    assert jobs.in_cluster(pods) == status
    assert pods.call.call_args.args[-1] == "--from=cronjob/nightly" and "logs --follow" in capfd.readouterr().out


@pytest.mark.parametrize(("earlier", "told", "created"), [("", "is running", 0), ("Complete", "has not started", 1)])
def test_a_job_in_a_cluster_that_cannot_run(earlier, told, created):
    pods = cluster(earlier, "Failed", "Pending")
    with pytest.raises(Failure, match=told):
        jobs.in_cluster(pods)
    assert pods.call.call_count == created
