#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times searches in VictoriaLogs, which runs on loopback with the settings of the role logsearch.

    tests/benchmarks/bench_logs.py [LINES]     by default ten million, spread over the last 23 hours

victoria-logs-prod from the image logsearch must be in PATH. The lines take the same way as an import of stored files.
"""

from __future__ import annotations

import functools
import hashlib
import json
import pathlib
import re
import statistics
import sys
import tempfile
import time
import timeit

from ansible.plugins.loader import init_plugin_loader

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/standins"), str(ROOT / ".ansible/collections"), str(ROOT / "cli")]
init_plugin_loader([str(ROOT / ".ansible/collections")])  # type: ignore[no-untyped-call]

from log_stores import Stores  # noqa: E402

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files  # noqa: E402
from ansible_collections.novacorrente.platform.programs.watch import log_index, log_rows, log_search  # noqa: E402

PERIOD, BATCH = 23 * 3600, 2000


def request_of(number: int) -> str:
    return hashlib.sha256(str(number).encode()).hexdigest()[:32]


def line_of(number: int, moment: float) -> bytes:
    request, stamp = request_of(number), log_rows.timestamp(moment)
    fields = {"request_id": request, "path": f"/orders/{number % 9973}", "status": 200, "ms": number % 257}
    if number % 10007 == 0:
        fields.update(status=504, error="upstream timeout")
    place = {"source": "container", "host": f"app{number % 9}", "tier": f"shop{number % 4}", "service": "app"}
    return json.dumps({**place, "time": stamp, "received": stamp, "request_id": request, "fields": fields}).encode()


def fill(stores: Stores, count: int, since: float) -> None:
    index = log_index.Index(files.read_json(stores.settings / "log-index.json"))
    index.offsets["bench"] = 0
    for first in range(0, count, BATCH):
        numbers = range(first, min(first + BATCH, count))
        index.send("bench", [line_of(number, since + 1 + PERIOD * number / count) for number in numbers])
    stores.server.ask("/internal/force_flush")
    time.sleep(10)


def main(count: int) -> None:
    since, request = time.time() - PERIOD, request_of(count // 3)
    with tempfile.TemporaryDirectory() as folder, Stores(pathlib.Path(folder), logstore_max_mib=2048) as stores:
        server = stores.victorialogs()
        fill(stores, count, since)
        print(f"{stores.server.query('* | count() n')[0]['n']} lines, stored in {time.time() - since - PERIOD:.0f} s")
        command = functools.partial(log_search.from_server, stores.server)
        searches = {
            "platform-watch logs --request": functools.partial(command, log_search.Search(since, request=request)),
            "platform-watch logs --tier": functools.partial(command, log_search.Search(since, tier="shop1")),
            "platform-watch logs imeout": functools.partial(command, log_search.Search(since, "imeout")),
        }
        for query in (request, "timeout", "tier:=shop0 fields.status:>=500"):
            searches[f"page: {query}"] = functools.partial(stores.server.query, f"_time:1d {query} | last 500 (_time)")
        for name, search in searches.items():
            seconds = timeit.repeat(search, number=1, repeat=5)
            print(f"{name}: median {statistics.median(seconds):.3f} s, max {max(seconds):.3f} s, {len(search())} lines")
        print(*re.findall("RssAnon.*", pathlib.Path(f"/proc/{server.pid}/status").read_text(encoding="utf-8")))


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 10_000_000)
