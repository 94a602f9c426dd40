# SPDX-License-Identifier: GPL-3.0-or-later
"""Pipeline runs: what the pipeline recorded in Redis, and a request for a new one."""

from __future__ import annotations

import asyncio
import datetime
import json
import time
import typing as t
import uuid

import redis
import redis.asyncio
from common import tracing
from rq import Queue, Retry
from rq.serializers import JSONSerializer

from .settings import Settings

RUNS = "pipeline:runs"
RUN = "pipeline:run:{}"
ALIVE = "pipeline:alive"
RUN_TTL = 30 * 86400
RUNS_KEPT = 200
FUNCTION = "pipeline.jobs.run_pipeline"
# Milliseconds that a replica may take to acknowledge a run, less than the client's time-out.
REPLICA_TIMEOUT = 2000
# Seconds for which the queue is asked again where it does not answer: another server becomes its master in less, and the page waits for ten.
PATIENCE = 8.0


async def latest(connection: redis.asyncio.Redis, limit: int, offset: int) -> tuple[list[dict[str, t.Any]], int]:
    end = time.monotonic() + PATIENCE
    while True:
        try:
            return await _read(connection, limit, offset)
        except (redis.RedisError, OSError):
            if time.monotonic() >= end:
                raise
        await asyncio.sleep(0.2)


async def _read(connection: redis.asyncio.Redis, limit: int, offset: int) -> tuple[list[dict[str, t.Any]], int]:
    async with connection.pipeline(transaction=False) as pipe:
        pipe.lrange(RUNS, offset, offset + limit - 1)
        pipe.llen(RUNS)
        identifiers, total = await pipe.execute()
    async with connection.pipeline(transaction=False) as pipe:
        for identifier in identifiers:
            pipe.hgetall(RUN.format(identifier.decode()))
        records = await pipe.execute() if identifiers else []
    return [_present(record) for record in records if record], total


def _present(record: dict[bytes, bytes]) -> dict[str, t.Any]:
    fields = {name.decode(): value.decode() for name, value in record.items()}
    run: dict[str, t.Any] = {name: fields.get(name) for name in ("run_id", "status", "trigger", "queued_at", "started_at", "finished_at", "error")}
    run["tables"] = _json(fields.get("tables"))
    run["steps"] = [
        {"table": name.split(":")[1], "step": name.split(":")[2], **detail}
        for name, value in fields.items()
        if name.startswith("step:") and name.count(":") == 2 and isinstance(detail := _json(value), dict)
    ]
    run["steps"].sort(key=lambda step: str(step.get("ts")))
    return run


def _json(text: str | None) -> t.Any:
    try:
        return json.loads(text) if text else None
    except ValueError:
        return None


def enqueue(connection: redis.Redis, settings: Settings, tables: list[str] | None, requested_by: str) -> str:
    """Put a run on the pipeline's queue; blocks. A RedisError says that it may be lost, not that it is."""
    now = datetime.datetime.now(datetime.UTC)
    run_id = f"{now:%Y%m%dT%H%M%SZ}-{uuid.uuid4().hex[:8]}"
    key = RUN.format(run_id)
    fields: dict[t.Any, t.Any] = {"run_id": run_id, "status": "queued", "trigger": f"api:{requested_by}", "queued_at": now.isoformat(timespec="milliseconds")}
    if tables:
        fields["tables"] = json.dumps(tables)
    queue = Queue(settings.pipeline_queue, connection=connection, serializer=JSONSerializer, default_timeout=settings.pipeline_job_timeout)
    with tracing.step("enqueue", "redis"), connection.pipeline(transaction=True) as pipe:
        queue.enqueue(
            FUNCTION,
            kwargs={"tables": tables, "run_id": run_id, "trigger": f"api:{requested_by}"},
            job_id=run_id,
            retry=Retry(max=settings.pipeline_retries, interval=[10, 60, 300]) if settings.pipeline_retries else None,
            result_ttl=7 * 86400,
            failure_ttl=30 * 86400,
            description=f"pipeline run {run_id} (api)",
            meta=tracing.carried() or None,
            pipeline=pipe,
        )
        pipe.hset(key, mapping=fields)
        pipe.expire(key, RUN_TTL)
        pipe.lpush(RUNS, run_id)
        pipe.ltrim(RUNS, 0, RUNS_KEPT - 1)
        pipe.execute()
    _await_replica(connection, key)
    return run_id


def _await_replica(connection: redis.Redis, key: str) -> None:
    """A master that was cut off takes writes for some seconds more, and loses them once it finds that another was elected."""
    if "min_slaves_good_slaves" not in connection.info("replication"):
        return  # the queue is configured to do without replicas
    with connection.pipeline(transaction=False) as pipe:
        # WAIT is about the writes of its own connection. Where the key is gone, another server has become the master since.
        pipe.expire(key, RUN_TTL)
        pipe.wait(1, REPLICA_TIMEOUT)
        try:
            there, replicas = pipe.execute()
        except redis.exceptions.NoPermissionError:
            return  # rules of Redis from before this release, as in the middle of an upgrade: as it was then
    if not there or not replicas:
        raise redis.TimeoutError("no replica has acknowledged the run")
