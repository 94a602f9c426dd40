# SPDX-License-Identifier: GPL-3.0-or-later
"""Times a release on the lab's cluster beside `kubectl apply` and `kubectl rollout status`, in turns and without configured waits. Prints Markdown."""

from __future__ import annotations

import json
import statistics
import time

from harness import app_images, support
from harness import kubernetes_lab as lab

TRIALS = 3
NO_WAITS = {"tier": "httpbin", "platform_canary_seconds": 0, "platform_canary_requests": 0, "rollout_gate_healthy_time": 0}


def apps(number: int) -> dict[str, object]:
    return {"httpbin": lab.httpbin("2.18.3", kubernetes={**lab.SMALL, "ready_seconds": 0}, drain_seconds=1, env={"TRIAL": str(number)})}


def settle() -> None:
    support.wait_for("the old pods to end", lambda: len(lab.get("pods", "--selector=app.kubernetes.io/name=httpbin")["items"]) == 3, 120)


def by_platform(number: int) -> float:
    settle()
    return lab.succeeded(lab.deploy("bench", apps(number), "-e", json.dumps(NO_WAITS), playbook="playbooks/tier.yml")).seconds


def by_kubectl(number: int) -> float:
    """The same Deployment with another annotation, which the platform's next release removes."""
    settle()
    wanted = lab.get("deployment", "httpbin")
    wanted["metadata"].pop("resourceVersion")
    wanted["spec"]["template"]["metadata"]["annotations"]["trial"] = str(number)
    begin = time.monotonic()
    lab.kubectl("apply", "--server-side", "--field-manager=novacorrente-platform", "--filename=-", stdin=json.dumps(wanted))
    lab.kubectl("rollout", "status", "deployment/httpbin")
    return time.monotonic() - begin


def main() -> None:
    with lab.running():
        app_images.push("go-httpbin:2.18.3")
        lab.succeeded(lab.deploy("bench", apps(0)))
        plain, own = map(statistics.median, zip(*((by_kubectl(number), by_platform(number)) for number in range(1, TRIALS + 1)), strict=True))
    print(f"| a release of three pods, median of {TRIALS} | kubectl | ratio |\n|--:|--:|--:|\n| {own:.1f} s | {plain:.1f} s | {own / plain:.2f} |")


if __name__ == "__main__":
    main()
