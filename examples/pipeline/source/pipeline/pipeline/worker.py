# SPDX-License-Identifier: GPL-3.0-or-later
"""The queue's consumer: one job at a time, in a child process; SIGTERM lets the current job finish."""

from __future__ import annotations

import contextlib
import gc
import logging
import os
import pathlib
import shutil
import socket
import time
import typing as t
import uuid

from redis import Redis
from redis.backoff import ConstantBackoff
from redis.exceptions import RedisError
from redis.retry import Retry
from rq import Queue, Worker
from rq.executions import Execution
from rq.job import Job
from rq.serializers import JSONSerializer

from . import alerts, config, events, health, jobs, metrics
from .errors import PipelineError, StoreError
from .redis_client import connect
from .settings import Settings
from .store import Store

log = logging.getLogger("pipeline.worker")

# How long a worker blocks on the queue at a time, plus 15 s: also how soon a dead Redis host is noticed.
WORKER_TTL = 45
# Seconds between two looks at a store that cannot be used yet.
STORE_PAUSE = 2.0


@contextlib.contextmanager
def _best_effort() -> t.Iterator[None]:
    try:
        yield
    except RedisError as exc:
        log.warning("the job goes on without Redis: %s", exc)


class PipelineWorker(Worker):
    """A worker whose job outlives its master: RQ's own ends, and the job with it, when Redis does not answer for a second."""

    max_connection_wait_time = 5.0
    health_file = ""

    def heartbeat(self, timeout: int | None = None, pipeline: t.Any = None) -> None:
        super().heartbeat(timeout, pipeline)
        if pipeline is None:  # else it is still to be sent
            events.tell_alive(self.connection, "worker")
            health.touch(self.health_file)

    def maintain_heartbeats(self, job: Job, execution: Execution) -> None:
        with _best_effort():
            super().maintain_heartbeats(job, execution)
            events.tell_alive(self.connection, "worker")
            health.touch(self.health_file)

    def handle_warm_shutdown_request(self) -> None:
        """Remember the SIGTERM. RQ stops an idle worker only by an exception, which is lost if it is raised in a finalizer."""
        self._stop_requested = True
        super().handle_warm_shutdown_request()  # type: ignore[no-untyped-call]

    def dequeue_job_and_maintain_ttl(self, timeout: int | None, max_idle_time: int | None = None) -> tuple[Job, Queue] | None:
        """Look for a remembered SIGTERM after each wait for a job. The result None ends the worker."""
        while not self._stop_requested:
            result = super().dequeue_job_and_maintain_ttl(timeout, max_idle_time=timeout)
            if result is not None or timeout is None:
                return result
        return None

    def set_shutdown_requested_date(self) -> None:
        """Called by SIGTERM while a job runs."""
        with _best_effort():
            super().set_shutdown_requested_date()  # type: ignore[no-untyped-call]

    def main_work_horse(self, job: Job, queue: Queue) -> None:
        """The job's process: it waits for a master to tell the job's end to, until the worker ends it, a minute after the job's time is over."""
        self.connection.set_retry(Retry(ConstantBackoff(1.0), -1))
        super().main_work_horse(job, queue)


def handle_failure(settings: Settings, job: Job, error: BaseException | str, connection: Redis) -> None:
    """A run failed: try again later if that can help and tries are left, else record it and tell people."""
    if isinstance(error, PipelineError) and not error.retryable:
        job.retries_left = 0
    status = "retrying" if job.should_retry else "failed"
    metrics.emit("run", status=status)
    run_id = str((job.kwargs or {}).get("run_id") or job.id)
    events.Recorder(connection, run_id, settings.runs_kept).finish(status, str(error))
    if status == "failed":
        alerts.send(settings.alerts, alerts.Alert.of(run_id, error))


def wait_for_store(store: Store) -> None:
    """Return once the jobs' buckets can be used; until then the cause is logged, once a change.

    A refused key is waited for like a store that is away: both can be put right at MinIO, and a worker that ends would only be started again.
    """
    cause = ""
    while True:
        try:
            return store.check_access()
        except StoreError as exc:
            if str(exc) != cause:
                cause = str(exc)
                log.error("not ready, trying again: %s", cause)
        time.sleep(STORE_PAUSE)


def work(settings: Settings, *, burst: bool = False) -> int:
    config.load(settings.config)  # a wrong configuration stops the worker, and its rollout, at once
    connection = connect(settings.redis)

    def on_exception(job: Job, _kind: t.Any, value: BaseException, _traceback: t.Any) -> None:
        handle_failure(settings, job, value, connection)

    def on_killed(job: Job, _pid: int, status: int, _usage: t.Any) -> None:
        for left in pathlib.Path(settings.scratch).glob(f"pipeline-{os.getpid()}-*"):
            shutil.rmtree(left, ignore_errors=True)
        handle_failure(settings, job, f"the job's process was killed (wait status {status}); out of memory?", connection)

    counters = metrics.Metrics()
    counters.listen()
    if settings.metrics_port:
        counters.serve(settings.metrics_host, settings.metrics_port, lambda: health.healthy(settings.health_file))
    health.remove(settings.health_file)
    # Before the first heartbeat, which makes the worker healthy: a release with a wrong key or address must not pass its gate, nor take jobs only to fail them.
    # Never after it: an outage of MinIO is no fault of the release, and no restart of a worker ends it. Redis is proven by each heartbeat.
    wait_for_store(Store(settings.store))
    # Run the finalizers of the store's connections now: a SIGTERM that arrives during one takes effect only after the next wait for a job.
    gc.collect()
    worker = PipelineWorker(
        [jobs.queue(connection, settings)],
        name=f"{socket.gethostname()}-{uuid.uuid4().hex[:8]}",
        connection=connection,
        job_class=jobs.PipelineJob,
        serializer=JSONSerializer,
        exception_handlers=[on_exception],
        work_horse_killed_handler=on_killed,
        worker_ttl=WORKER_TTL,
        job_monitoring_interval=10,
        maintenance_interval=60,
        default_result_ttl=jobs.RESULT_TTL,
    )
    worker.health_file = settings.health_file
    worker.log_result_lifespan = False
    log.info("worker %s starts", worker.name)
    # the worker's own scheduler process puts jobs back whose time for another try has come
    worker.work(burst=burst, with_scheduler=True, logging_level=settings.log_level.upper())
    log.info("worker %s stops", worker.name)
    return 0
