# SPDX-License-Identifier: GPL-3.0-or-later
"""The pipeline's logging: what its libraries may write, and the run's id on each line."""

from __future__ import annotations

import contextlib
import logging
import typing as t

from common import logs, tracing


def configure(level: str) -> None:
    logs.configure(level)
    tracing.configure()
    # RQ logs the arguments and local variables of a failed job as record extras: keep its lines short.
    logging.getLogger("rq").addFilter(_strip_extras)
    for name in ("rq.worker", "rq.job", "rq.scheduler", "rq.queue", "rq.registry"):
        logging.getLogger(name).addFilter(_strip_extras)
    logging.getLogger("urllib3").setLevel(logging.ERROR)


def _strip_extras(record: logging.LogRecord) -> bool:
    for name in ("func", "arguments", "kwargs"):
        record.__dict__.pop(name, None)
    return True


@contextlib.contextmanager
def bound_run(value: str) -> t.Iterator[None]:
    token = logs.run_id.set(value)
    try:
        yield
    finally:
        logs.run_id.reset(token)
