# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to applications through the virtual address, by host name. None is repeated: what fails, fails for a user."""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import functools
import http.client
import socket
import ssl
import threading
import time
import typing as t

from harness import support

LONGEST = 3600  # seconds after which traffic ends by itself


@functools.cache
def trusting(ca_file: str) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=ca_file)


def connect(host: str = "") -> ssl.SSLSocket:
    """A connection to the edge, whose certificate has to name the host."""
    return trusting(support.ca_file()).wrap_socket(socket.create_connection((support.vip(), 443), 30), server_hostname=host or support.domain())


def ask(path: str, host: str = "", method: str = "GET", body: bytes | None = None, headers: dict[str, str] | None = None) -> tuple[int, str]:
    """Status and body. Status 0 stands for no answer."""
    with contextlib.closing(http.client.HTTPConnection(host or support.domain())) as connection:
        try:
            connection.sock = connect(host)
            connection.request(method, path, body, headers or {})
            answer = connection.getresponse()
            return answer.status, answer.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)


@dataclasses.dataclass
class Traffic:
    """The answers by the number of their request, and a line for each request that failed."""

    answers: dict[int, str] = dataclasses.field(default_factory=dict)
    failures: list[str] = dataclasses.field(default_factory=list)

    def assert_none_failed(self, what: str) -> None:
        print(f"{what}: {len(self.failures)} of {len(self.answers) + len(self.failures)} requests failed")
        assert self.failures == [], self.failures[:10]
        assert self.answers

    def assert_one_outage(self, what: str, rate: float, seconds: float) -> None:
        """All failures are within ``seconds`` of each other, and requests succeed afterwards."""
        numbers = [int(line.split()[2].rstrip(":")) for line in self.failures]
        lasted = (max(numbers) - min(numbers)) / rate if numbers else 0
        print(f"{what}: {len(numbers)} of {len(self.answers) + len(numbers)} requests failed, within {lasted:.0f} s")
        assert lasted <= seconds and max(self.answers) > max(numbers, default=-1), self.failures


@contextlib.contextmanager
def traffic(request: t.Callable[[int], tuple[int, str]], rate: float = 20) -> t.Iterator[Traffic]:
    """Numbered requests at a fixed rate a second, however long their answers take."""
    seen, stop, sent = Traffic(), threading.Event(), []

    def one(number: int) -> None:
        status, body = request(number)
        if 200 <= status < 300:
            seen.answers[number] = body
        else:
            seen.failures.append(f"{time.strftime('%H:%M:%S')} request {number}: {status} {body[:200]}")

    def send() -> None:
        begin = time.monotonic()
        for number in range(int(LONGEST * rate)):
            if stop.wait(max(0.0, begin + number / rate - time.monotonic())):
                return
            sent.append(pool.submit(one, number))

    with concurrent.futures.ThreadPoolExecutor(100) as pool:
        sender = threading.Thread(target=send)
        sender.start()
        try:
            yield seen
            # What is left behind has to serve, too.
            time.sleep(2)
        finally:
            stop.set()
            sender.join()
    for future in sent:
        future.result()
