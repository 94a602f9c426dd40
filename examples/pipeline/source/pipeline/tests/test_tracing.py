# SPDX-License-Identifier: GPL-3.0-or-later
"""A job continues the trace of whoever enqueued it. The provider can be set once a process, so this runs in another one."""

from __future__ import annotations

import json
import subprocess
import sys

PROGRAM = """
import logging
from common import tracing
from pipeline import log_setup

log_setup.configure("warning")
with tracing.step("outside of a trace"), tracing.tracer.start_as_current_span("request"):
    meta = tracing.carried()
try:
    with tracing.job("run", meta), tracing.step("load"):
        logging.warning("loading")
        raise KeyError("confidential")
except KeyError:
    pass
"""


def test_a_job_continues_the_trace_of_its_request(python_environment: dict[str, str]) -> None:
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM], env={**python_environment, "OTEL_TRACES_EXPORTER": "console"}, capture_output=True, text=True, check=True
    )
    lines = [json.loads(line) for line in done.stdout.splitlines()]
    request, load, run = (line["span"] for line in lines if "span" in line)
    assert len(lines) == 4 and len({line["trace_id"] for line in lines}) == 1 and "confidential" not in done.stdout
    assert (run["parent"], load["parent"], load["failed"], request["failed"]) == (request["id"], run["id"], True, False)
