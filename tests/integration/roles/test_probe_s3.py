# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe's S3 requests when the edge closes connections, as its old HAProxy does after a reload."""

from __future__ import annotations

import asyncio

import pytest
from aiohttp import web
from aiohttp.test_utils import TestServer

from ansible_collections.novacorrente.platform.programs.probe import client

POOLED = 4


def outcome(method, trouble):
    """The class of the failure of one request, or "", and how often the server got it. The client has several connections in its pool."""
    pooled, attempts = set(), []
    filled = asyncio.Event()

    async def fill_pool(request):
        pooled.add(request.transport)
        if len(pooled) == POOLED:
            filled.set()
        await filled.wait()
        return web.Response()

    async def answer(request):
        attempts.append(await request.read())
        if trouble == "error":
            return web.Response(status=503)
        if trouble == "all connections close" or request.transport in pooled:
            request.transport.abort()
        return web.Response(body=b"1")

    async def run():
        application = web.Application()
        application.router.add_get("/fill", fill_pool)
        application.router.add_route("*", "/object", answer)
        visitor = client.Web({"directory": "probe", "ca_file": "", "address": "127.0.0.1", "rates": {}}, print)
        async with TestServer(application) as server, visitor.session, visitor.store, visitor.store_without_pool:
            url = server.make_url("/")
            await asyncio.gather(*(visitor.ask_store("GET", url / "fill") for _ in range(POOLED)))
            try:
                await visitor.ask_store(method, url / "object", b"1" if method == "PUT" else None)
            except client.FAILURES as error:
                return client.failure(error)
        return ""

    return asyncio.run(run()), len(attempts)


@pytest.mark.parametrize("method", ["PUT", "GET"])
@pytest.mark.parametrize(
    ("trouble", "failure", "most_attempts"),
    [("old connections close", "", 3), ("all connections close", "connection lost", 4), ("error", "HTTP 503", 1)],
)
def test_only_a_lost_connection_is_retried_and_on_a_new_one(method, trouble, failure, most_attempts):
    found, attempts = outcome(method, trouble)
    assert found == failure
    assert 1 <= attempts <= most_attempts
