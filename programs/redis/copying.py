# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies keys and functions from the restored Redis into a target: the master, or a throw-away server in a drill."""

from __future__ import annotations

import itertools
import typing as t

from redis import ResponseError

from ..backup_base import ledger
from ..backup_base.settings import Failure

Server = t.Callable[[int], t.Any]  # connects to a database
BATCH_KEYS = 1000
BATCH_BYTES = 1 << 20
GONE, PERMANENT = -2, -1  # answers of PTTL
MORE_MEMORY = "Raise redis_queue_maxmemory and redis_queue_memory_limit, or restore fewer keys with restore_only."


def databases(server: Server) -> list[int]:
    return [int(name.removeprefix("db")) for name in server(0).info("keyspace")]


def sizes(client: t.Any, keys: t.Iterable[bytes]) -> list[int]:
    """The memory that each key takes; 0 for a missing one."""
    pipeline = client.pipeline(transaction=False)
    for key in keys:
        pipeline.memory_usage(key)
    return [size or 0 for size in pipeline.execute()]


def batches(client: t.Any, pattern: str) -> t.Iterator[dict[bytes, int]]:
    """Keys with their sizes, in groups that keep this program's memory small."""
    found = client.scan_iter(match=pattern or None, count=BATCH_KEYS)
    while keys := list(itertools.islice(found, BATCH_KEYS)):
        batch: dict[bytes, int] = {}
        total = 0
        for key, size in zip(keys, sizes(client, keys), strict=True):
            if batch and total + size > BATCH_BYTES:
                yield batch
                batch, total = {}, 0
            batch[key] = size
            total += size
        yield batch


def surplus(source: Server, target: Server, numbers: t.Iterable[int]) -> int:
    """The memory of the keys in these databases that only the target has."""
    total = 0
    for number in numbers:
        reader = source(number)
        for batch in batches(target(number), ""):
            total += sum(size for size, kept in zip(batch.values(), sizes(reader, batch), strict=True) if not kept)
    return total


def demand_memory(source: Server, target: Server, pattern: str, emptied: t.Iterable[int] = ()) -> None:
    """Raises Failure if the target would refuse keys in the middle of the copy, after some databases were `emptied`."""
    memory = target(0).info("memory")
    free = memory["maxmemory"] - memory["used_memory"] + memory["mem_not_counted_for_evict"]
    longest = int(target(0).config_get("proto-max-bulk-len")["proto-max-bulk-len"])
    if not memory["maxmemory"]:
        free = 1 << 62
    if 2 * source(0).info("memory")["used_memory"] < min(free, longest):
        return
    growth = needed = 0
    free += surplus(source, target, emptied)
    for number in databases(source):
        reader, writer = source(number), target(number)
        for batch in batches(reader, pattern):
            for (key, size), replaced in zip(batch.items(), sizes(writer, batch), strict=True):
                # A request counts as used memory, while the old value is still there.
                request = len(reader.dump(key) or b"") if size > BATCH_BYTES else 0
                if request > longest:
                    limit = f"The key {key!r} has {request} bytes, and Redis accepts {longest}"
                    raise Failure("NO_ROOM", f"Redis was not changed. {limit}: raise its proto-max-bulk-len.")
                needed = max(needed, growth + request)
                growth += size - replaced
    if needed > free:
        lack = f"The restore needs {needed / 2**20:.1f} MiB more, and the queue has {free / 2**20:.1f} MiB free."
        raise Failure("NO_ROOM", f"Redis was not changed. {lack} {MORE_MEMORY}")


def copy_batch(reader: t.Any, writer: t.Any, keys: list[bytes]) -> int:
    reading, writing = reader.pipeline(transaction=False), writer.pipeline(transaction=False)
    for key in keys:
        reading.dump(key).pttl(key)
    answers = reading.execute()
    sent = []
    for key, value, left in zip(keys, answers[::2], answers[1::2], strict=True):
        # RESTORE takes 0 for "never expires".
        if value is not None and left not in (GONE, 0):
            writing.restore(key, 0 if left == PERMANENT else left, value, replace=True)
            sent.append(key)
    # The client's own exception would quote the value.
    for key, answer in zip(sent, writing.execute(raise_on_error=False), strict=True):
        if isinstance(answer, ResponseError):
            advice = MORE_MEMORY if "maxmemory" in str(answer) else "Remove the cause and repeat the restore."
            raise Failure("FAILED", f"Redis is partly restored. It refused the key {key!r}: {answer} {advice}")
    return len(sent)


def copy(source: Server, target: Server, pattern: str) -> int:
    """Returns the number of keys. Other keys of the target stay. Raises Failure."""
    demand_memory(source, target, pattern)
    if not pattern:
        target(0).function_restore(source(0).function_dump(), "REPLACE")
    count = 0
    for number in databases(source):
        reader, writer = source(number), target(number)
        for batch in batches(reader, pattern):
            count += copy_batch(reader, writer, list(batch))
    return count


def remove_others(source: Server, target: Server, pattern: str) -> None:
    """Remove the keys of this pattern that only the target has. The ledger stays."""
    for number in databases(target):
        reader, writer = source(number), target(number)
        for batch in batches(writer, pattern):
            others = {key for key, size in zip(batch, sizes(reader, batch), strict=True) if not size}
            if keys := others - {ledger.KEY.encode()}:
                writer.delete(*keys)


def select_databases(source: Server, target: Server, numbers: t.Collection[int]) -> None:
    """Reduce the restored server to these. Raises Failure if they do not fit into the target."""
    source(0).delete(ledger.KEY)
    for number in set(databases(source)) - set(numbers):
        source(number).flushdb()
    demand_memory(source, target, "*", numbers)


def replace_databases(source: Server, target: Server, numbers: t.Collection[int]) -> int:
    """Make these databases what they were. The ledger and the functions belong to all, and stay. Raises Failure."""
    select_databases(source, target, numbers)
    for writer in map(target, numbers):
        for batch in batches(writer, ""):
            if keys := batch.keys() - {ledger.KEY.encode()}:
                writer.delete(*keys)
    return copy(source, target, "*")
