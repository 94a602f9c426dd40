# SPDX-License-Identifier: GPL-3.0-or-later
"""A queue in Redis. `work` does its tasks. `serve` adds and counts them, and tells Kubernetes the queue's length as an external metric.

A worker takes a task off the queue before it does it, so a worker that is killed loses that task.
"""

import datetime
import http.server
import json
import os
import signal
import sys
import threading
import time
import urllib.parse

import redis

API = "external.metrics.k8s.io/v1beta1"
keys = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)


def work():
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_signal: stop.set())
    while not stop.is_set():
        if taken := keys.blpop("queue", 2):
            time.sleep(float(taken[1].partition(":")[2]))
            keys.sadd("done", taken[1])


def act(method, path):
    match method, urllib.parse.urlsplit(path).path.strip("/").split("/"):
        case "POST", ["tasks", count, seconds]:
            return 201, keys.rpush("queue", *(f"{time.time()}-{number}:{seconds}" for number in range(int(count))))
        case "GET", ["tasks"]:
            return 200, {"waiting": keys.llen("queue"), "done": keys.scard("done")}
        case "GET", ["apis", _group, _version]:
            return 200, {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": API, "resources": []}
        case "GET", ["apis", _group, _version, "namespaces", _namespace, "queue_length"]:
            now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
            item = {"metricName": "queue_length", "metricLabels": {}, "timestamp": now, "value": str(keys.llen("queue"))}
            return 200, {"kind": "ExternalMetricValueList", "apiVersion": API, "metadata": {}, "items": [item]}
    return 404, "no such path"


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self):
        status, value = act(self.command, self.path)
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = answer


work() if sys.argv[1] == "work" else http.server.ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
