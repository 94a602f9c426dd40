# SPDX-License-Identifier: GPL-3.0-or-later
"""The beat sends a tick each second, with its own name. The worker stores it."""

import os
import secrets
import time

import celery
import celery.signals
import prometheus_client
from stores import database

app = celery.Celery(broker=os.environ["REDIS_URL"])
app.conf.beat_schedule = {"tick": {"task": "tasks.tick", "schedule": 1, "args": [secrets.token_hex(4)]}}
failed = prometheus_client.Counter("tasks_failed", "Tasks that have raised an exception")
celery.signals.task_failure.connect(lambda **_: failed.inc(), weak=False)
celery.signals.worker_ready.connect(lambda **_: prometheus_client.start_http_server(9102), weak=False)
celery.signals.before_task_publish.connect(lambda headers, **_: headers.update(sent=time.time()), weak=False)


@app.task(bind=True)
def tick(task, beat):
    database.ticks.replace_one({"_id": task.request.id}, {"beat": beat, "sent": task.request.sent}, upsert=True)


@app.task
def fail():
    raise RuntimeError("This task always fails.")
