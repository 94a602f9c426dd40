# SPDX-License-Identifier: GPL-3.0-or-later
"""Central logs: what becomes of a line, retention and search."""

from __future__ import annotations

import datetime
import io
import json
import os
import struct
import time

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files
from ansible_collections.novacorrente.platform.programs.commands.watch import main
from ansible_collections.novacorrente.platform.programs.watch import container_logs, log_retention, log_rows, log_writer

CONTAINER = {"Names": ["/shop-a-app-1"], "Labels": {"novacorrente.tier": "shop"}}
NOW = time.time()
LIMITS = {"logs_days": 14, "logs_mib": 1, "audit_days": 400, "audit_mib": 1, "hosts": ["app1", "app2"]}


def store(home, path, age, entries=(), size=0):
    """A file of the hour `age` seconds ago."""
    file = home / path / time.strftime("%Y-%m-%dT%H.jsonl", time.gmtime(NOW - age))
    received = datetime.datetime.fromtimestamp(NOW - age, datetime.UTC).isoformat()
    files.write(file, "".join(json.dumps({"received": received, "host": file.parent.name, **entry}) + "\n" for entry in entries) + "x" * size, False)
    os.utime(file, (NOW - age, NOW - age))
    return file


@pytest.mark.parametrize(
    ("line", "parts"),
    [
        ('{"request_id": "r1", "tier": "other"}', {"request_id": "r1", "fields": {"request_id": "r1", "tier": "other"}}),
        *((line, {"message": line}) for line in ("plain", '{"cut": ', '{"a": NaN}', "[1]", '{"a":' * 3000, "")),
    ],
    ids=range(7),
)
def test_a_line_becomes_an_entry(line, parts):
    entry = container_logs.entry_of(CONTAINER, "stdout", "now", line)
    assert entry.items() >= {"tier": "shop", "container": "shop-a-app-1", **parts}.items()
    assert log_rows.entry_of({key: value for key, value in log_rows.row_of(entry).items() if value}) == entry


def test_the_engines_stream_is_read_by_frames():
    lines = [(1, b"2027-01-01T00:00:00.000000007Z one \xff\r\n"), (2, b"2027-01-01T00:00:01Z \n")]
    found = list(container_logs.frames(io.BytesIO(b"".join(struct.pack(">B3xI", kind, len(text)) + text for kind, text in lines))))
    assert [(stream, container_logs.nanoseconds(moment) % 10**10, text) for stream, moment, text in found] == [
        ("stdout", 7, "one \ufffd"),
        ("stderr", 10**9, ""),
    ]


def test_half_a_line_does_not_spoil_the_next_one(tmp_path):
    for line in (b"one\n", b"tw", b"three\n"):
        log_writer.append(f"{tmp_path}/app1/hour", line)
    assert (tmp_path / "app1/hour").read_text() == "one\ntw\nthree\n"


def test_logs_go_by_age_and_size_and_the_audit_trail_by_age_only(tmp_path):
    for path, age, size in [("logs/app1", 15 * 86400, 1), ("logs/app2", 9000, 600_000), ("logs/app1", 5000, 600_000), ("logs/app1", 0, 1)]:
        store(tmp_path, path, age, size=size)
    store(tmp_path, "audit/app1", 401 * 86400, size=1)
    store(tmp_path, "audit/app1", 0, size=2_000_000)
    samples = {(sample.name, *sample.labels.values()): sample.value for sample in log_retention.tidy({"store": tmp_path, **LIMITS}, NOW)}
    assert sorted(f"{path.parts[-3]}/{path.parts[-2]}{path.suffix}" for path in tmp_path.glob("*/*/*")) == [
        "audit/app1.jsonl",
        "logs/app1.gz",
        "logs/app1.jsonl",
    ]
    assert (samples["platform_logs_bytes", "audit"], samples["platform_logs_received_timestamp_seconds", "app2"]) == (2_000_000, 0)


def test_an_open_file_that_exceeds_the_limit_alone_is_emptied(tmp_path):
    file = store(tmp_path, "logs/app1", 0, size=2_000_000)
    log_retention.tidy({"store": tmp_path, **LIMITS}, NOW)
    assert file.stat().st_size == 0


def test_a_request_is_found_in_all_hosts_and_as_a_trace(tmp_path, capsys):
    def span(number, parent, name):
        return {
            "trace_id": "t1",
            "fields": {"span": {"id": number, "parent": parent, "name": name, "service": "api", "start": len(number) / 1000, "seconds": 0.002}},
        }

    store(tmp_path, "logs/edge1", 5000, [{"tier": "edge", "request_id": "r1"}, {"tier": "edge", "request_id": "r2"}], size=9)
    store(
        tmp_path,
        "logs/app1",
        0,
        [span("bb", "a", "mongodb find\x1b"), {"tier": "api", "request_id": "r1", "trace_id": "t1"}, span("a", "x", "GET /"), {"message": 'é "/"'}],
    )
    store(tmp_path, "logs/app1", 2 * 86400, [{"request_id": "r1"}])
    log_retention.tidy({"store": tmp_path, **LIMITS}, NOW)

    def printed(*words):
        assert main([*words, "--directory", str(tmp_path)]) == 0
        return capsys.readouterr().out.splitlines()

    assert [json.loads(line)["tier"] for line in printed("logs", "--request", "r1")] == ["edge", "api"]
    assert [len(printed("logs", *words)) for words in (['é "/'], ["r1", "--host", "edge1"], ["r1", "--since", "3d"], ["--tier", "edge", "--limit", "1"])] == [
        1,
        1,
        3,
        1,
    ]
    assert printed("trace", "r1")[1:] == ["      0.0       2.0  GET /  [api on app1]", "      1.0       2.0    mongodb find?  [api on app1]"]
    assert main(["logs", "--since", "yesterday"]) == 1 and "Accepted is a number" in capsys.readouterr().err
