# SPDX-License-Identifier: GPL-3.0-or-later
"""What kubernetes_gate has to find in each situation. tests/e2e/kubernetes/test_situations.py records them from a real cluster."""

from __future__ import annotations

import json
import pathlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import contract
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes import gate

FOLDER = pathlib.Path(__file__).parent / "kubernetes_recorded"


class Row(t.NamedTuple):
    verdict: str
    codes: str = ""
    phase: str = contract.AFTER


TABLE = {
    "healthy": Row("pass"),
    "last-pod": Row("fail", "TOO_FEW", contract.BEFORE),
    "missing": Row("fail", "MISSING"),
    "generation-not-observed": Row("wait", "GENERATION"),
    "paused": Row("fail", "PAUSED"),
    "scaled-to-zero": Row("fail", "NO_REPLICAS"),
    "image-first-pull": Row("wait", "IMAGE_PULL UNAVAILABLE"),
    "image-missing": Row("fail", "IMAGE_PULL UNAVAILABLE"),
    "image-name-invalid": Row("fail", "IMAGE_PULL UNAVAILABLE"),
    "image-never-pulled": Row("fail", "IMAGE_PULL UNAVAILABLE"),
    "secret-missing": Row("fail", "CONFIG UNAVAILABLE"),
    "crash-loop": Row("fail", "CRASH_LOOP UNAVAILABLE"),
    "command-missing": Row("fail", "CRASH_LOOP UNAVAILABLE"),
    "sidecar-crash-loop": Row("fail", "CRASH_LOOP UNAVAILABLE"),
    "not-ready": Row("wait", "NOT_READY UNAVAILABLE"),
    "stalled": Row("fail", "NOT_READY STALLED UNAVAILABLE"),
    "too-large-for-nodes": Row("wait", "UNAVAILABLE UNSCHEDULABLE"),
    "no-matching-node": Row("wait", "UNAVAILABLE UNSCHEDULABLE"),
    "quota-exceeded": Row("fail", "QUOTA UNAVAILABLE"),
    "pod-security": Row("fail", "POD_REFUSED UNAVAILABLE"),
    "rolling": Row("wait", "ROLLING"),
    "update-not-ready": Row("wait", "NOT_READY ROLLING"),
    "bad-update": Row("fail", "IMAGE_PULL ROLLING"),
    "rolled-back": Row("pass"),
    "load-balancer-pending": Row("wait", "NO_ADDRESS"),
    "autoscaler-without-metric": Row("wait", "NOT_SCALING", contract.PREFLIGHT),
    "job-scheduled": Row("pass"),
    "job-suspended": Row("fail", "PAUSED"),
    "job-failed": Row("fail", "JOB_FAILED", contract.PREFLIGHT),
    "unreachable": Row("unknown", "UNREACHABLE"),
    "forbidden": Row("unknown", "FORBIDDEN"),
}


def recorded(situation: str) -> gate.Snapshot:
    return gate.Snapshot(**json.loads((FOLDER / f"{situation}.json").read_text(encoding="utf-8")))


def found_in(snapshot: gate.Snapshot, phase: str) -> tuple[str, str]:
    seen = gate.evaluate(snapshot, contract.Question(phase, "host"), contract.Earlier())
    return seen.verdict, " ".join(sorted({reason.code.removeprefix("KUBERNETES_") for reason in seen.reasons}))
