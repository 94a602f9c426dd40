# SPDX-License-Identifier: GPL-3.0-or-later
"""The way from the store's files into a real VictoriaLogs, and the search there."""

from __future__ import annotations

import contextlib
import gzip
import json
import os
import shutil
import subprocess
import time

import pytest
from log_stores import Stores
from monitoring_hosts import needs, until

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files
from ansible_collections.novacorrente.platform.programs.watch import container_logs, log_index, log_retention, log_rows

pytestmark = [pytest.mark.servers, needs("rsyslogd", "victoria-logs-prod")]

SHOP = {"Names": ["/shop-a-app-1"], "Labels": {"novacorrente.tier": "shop"}}
ODD = 'é "quoted" \\ 日本 🙂 * | limit 1) OR (\t\x01'
TEXTS = [
    ODD,
    "",
    "-",
    "a plain line of request abc-123, timeouts",
    json.dumps({"request_id": "abc-123", "status": 500, "ok": False, "error": None, "deep": {"list": [1.5, ODD]}}),
    json.dumps({"_time": "2001-01-01T00:00:00Z", "_msg": "other", "host": "other", "n" * 500: 1}),
    json.dumps(dict.fromkeys(range(1200), 1)),
    "\x01" * 16000,
    "an error",
    *[json.dumps({"error": None})] * 3,
]


@pytest.fixture
def stores(tmp_path):
    with Stores(tmp_path) as started:
        yield started


def numbered(word, count):
    return [f"{word} {number:05}" for number in range(count)]


def lines(texts, age=0):
    return [container_logs.entry_of(SHOP, "stdout", log_rows.timestamp(time.time() - age), text) for text in texts]


def write(stores, entries, age=0, kind="logs"):
    """Appends to a file as the store of 4380a3c6 does."""
    received = log_rows.timestamp(time.time() - age)
    path = stores.folder / kind / "app1" / f"{received[:13]}.jsonl"
    path.parent.mkdir(exist_ok=True)
    with path.open("a") as stream:
        stream.writelines(json.dumps({**entry, "host": "app1", "received": received}) + "\n" for entry in entries)
    return path


def compress(path):
    log_retention.compress(log_retention.Stored(path.stat().st_mtime, 0, path))


def kill(*processes):
    for process in processes:
        process.kill()
        process.wait()


def test_the_files_of_4380a3c6_are_imported_and_a_search_gives_the_same_entries(stores):
    login = {"source": "journal", "facility": "authpriv", "message": "sudo"}
    compress(write(stores, lines(numbered("old", 5000), 13 * 86400), 13 * 86400))
    write(stores, lines(["an hour ago"], 3600), 3600)
    write(stores, [login], kind="audit")
    (audited,) = stores.folder.glob("audit/*/*")
    clocks = [*lines(["slow clock"], 10**8), *lines(["fast clock"], -(10**8))]
    with write(stores, [*lines(TEXTS), *clocks, {"source": "mark"}]).open("a") as stream:
        stream.write('{"half": \n' + audited.read_text())
    searches = [[], [ODD], ["imeout"], ["a-app"], ["sudo"], ["error", "--limit", "1"], ["--since", "30m"]]
    searches += [["--request", "abc-123"], ["--request", "bc-12"], ["--tier", "shop", "--host", "app1"]]
    searches += [["old", "--since", "14d", "--limit", "9000"]]

    def results():
        return [[json.loads(line) for line in stores.watch("logs", *words)] for words in searches]

    from_files = results()
    assert all(from_files)
    stores.victorialogs()
    stores.indexer()
    until(lambda: len(stores.indexed()) == 5003 + len(TEXTS))
    assert (stores.indexed("sudo"), stores.indexed("fields.status:>=500 fields.ok:false") != []) == ([], True)
    # Whole rows show only when their new stream has reached the index.
    stores.server.ask("/internal/force_flush")
    shutil.rmtree(stores.folder / "logs/app1")
    until(lambda: stores.watch("logs", "clock"))
    assert results() == from_files
    assert stores.watch("logs", "--tier", ODD) == [] and len(stores.watch("audit")) == 1


def test_a_file_may_grow_be_emptied_be_compressed_or_be_damaged(stores, monkeypatch):
    monkeypatch.setattr(log_index, "SAVE_SECONDS", 0)
    server, settings = stores.victorialogs(), files.read_json(stores.settings / "log-index.json")
    index, path = log_index.Index(settings), write(stores, lines("ab"))
    whole = path.read_bytes()
    path.with_name("2001-01-01T00.1.jsonl.gz").write_bytes(gzip.compress(whole)[:30])
    for content in (whole[:9], whole[:-9], whole):
        path.write_bytes(content)
        assert index.step()
    os.truncate(path, 0)
    write(stores, lines("cde"))
    assert index.step()
    index.save()
    index.save()
    compress(write(stores, lines("f")))
    assert index.step() and log_index.Index(settings).step()
    stores.server.ask("/internal/force_flush")
    assert stores.indexed() == list("abcdef")
    kill(server)
    time.sleep(1)
    stores.victorialogs()
    with pytest.raises(OSError, match="restarted"):
        index.save()


def test_each_line_arrives_once_after_all_servers_were_killed(stores):
    running = [stores.victorialogs(), stores.indexer(), stores.store()]
    stores.shipper()
    flushed, in_memory, waiting = (numbered(word, 300) for word in "abc")
    stores.send(*lines(flushed))
    until(lambda: stores.indexed() == flushed)
    time.sleep(12)
    stores.send(*lines(in_memory))
    until(lambda: stores.indexed() == flushed + in_memory)
    kill(*running)
    stores.send(*lines(waiting))
    assert len(stores.watch("logs")) == 600
    stores.store()
    stores.indexer()
    stores.victorialogs()
    until(lambda: waiting[-1] in stores.indexed())
    # RELP repeats the lines whose confirmation the shipper had not read.
    until(lambda: stores.indexed() == sorted(entry["message"] for entry in stores.found("")), 20)
    assert set(stores.indexed()) == {*flushed, *in_memory, *waiting}


@pytest.mark.rare
def test_a_full_disk_holds_up_no_sender_and_loses_no_line(stores):
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", stores.folder], check=False).returncode:
        pytest.skip("needs the right to mount")
    stores.callback(subprocess.run, ["umount", "--lazy", stores.folder], check=True)
    (stores.folder / "logs").mkdir()
    server = stores.victorialogs()
    stores.indexer()
    stores.store()
    stores.shipper()
    before, during = numbered("before", 10), numbered("during", 500)
    stores.send(*lines(before))
    until(lambda: stores.indexed() == before)
    with contextlib.suppress(OSError):
        (stores.folder / "filler").write_bytes(bytes(32 * 2**20))
    stores.send(*lines(during))
    # Longer than the shipper waits for a confirmation.
    time.sleep(45)
    assert len(stores.found("during")) < 100
    (stores.folder / "filler").unlink()
    # It ends when it cannot flush, and systemd starts it again.
    kill(server)
    stores.victorialogs()
    stores.send(*lines(["last"]))
    until(lambda: "last" in stores.indexed())
    assert {*before, *during} - {entry["message"] for entry in stores.found("")} == set()
    until(lambda: set(stores.indexed()) == {*before, *during, "last"})
