# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes in examples/, as their files have them."""

import contextlib
import uuid

import pytest
import yaml

from harness import support
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

# By folder: the name of its image, and the host and path of its notes.
RECIPES = {
    "django": ("shop", f"django.{DOMAIN}", "/notes"),
    "node-websockets": ("chat", f"node.{DOMAIN}", "/notes"),
    "jdbc": ("books", DOMAIN, "/books/notes"),
    "php": ("blog", f"php.{DOMAIN}", "/notes"),
    "go-volume": ("diary", f"go.{DOMAIN}", "/notes"),
}
NOTE = f"it's <b>{uuid.uuid4().hex}</b>"


def prepare(notes):
    notes.corrente("secrets", "set", "vault_shop_secret_key", given=b"only-for-this-test-and-long-enough-1")
    for folder in RECIPES:
        recipe = yaml.safe_load((support.REPO / "examples" / folder / "apps.yml").read_text())["platform_apps"]
        assert recipe.keys().isdisjoint({"web", "worker", "other"})
        notes.edit(lambda apps, recipe=recipe: apps.update(recipe))
    notes.site.use_images(**{name: f"{folder}:1" for folder, (name, _host, _path) in RECIPES.items()})


@pytest.fixture(scope="module")
def site(notes):
    return notes.site


def notes_of(site, folder):
    _name, host, path = RECIPES[folder]
    return site.ask(path, host).json()


@pytest.mark.parametrize("folder", RECIPES)
def test_a_recipe_stores_a_note(site, folder):
    _name, host, path = RECIPES[folder]
    assert site.ask(path, host, "POST", NOTE.encode(), {"Content-Type": "text/plain"}).status in (200, 202)
    support.wait_for("the note is stored", lambda: NOTE in notes_of(site, folder)["notes"], 60, 1)
    assert notes_of(site, folder)["version"] == "1"


def test_a_websocket_gets_a_new_note(site):
    host = RECIPES["node-websockets"][1]
    with contextlib.closing(site.connect(host)) as connection, connection.sock.makefile("rb") as stream:
        key = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13"
        connection.sock.sendall(
            f"GET / HTTP/1.1\r\nHost: {host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n{key}\r\n\r\n".encode()
        )
        assert b" 101 " in stream.readline()
        while stream.readline().strip():
            pass
        site.ask("/notes", host, "POST", b"hello")
        assert stream.read(7) == b"\x81\x05hello"


@pytest.mark.parametrize("sslmode", ["disable", "prefer", "require"])
def test_a_driver_connects_with_startup_options_and_cancels_a_query(site, sslmode):
    program = f"""
import os, threading, psycopg
for options in ("&options=-c%20search_path%3Dshop%20-c%20statement_timeout%3D90s", ""):
    with psycopg.connect(os.environ["DATABASE_URL"] + "?sslmode={sslmode}" + options, autocommit=True) as connection:
        query = "SELECT current_setting('search_path') = 'shop', current_setting('statement_timeout'), current_user"
        print(*connection.execute(query).fetchone())
        threading.Timer(1, connection.cancel_safe).start()
        try:
            connection.execute("SELECT pg_sleep(60)")
        except psycopg.errors.QueryCanceled:
            print("cancelled")
"""
    assert site.python("shop", program).splitlines() == [
        "True 90s owner_shop",
        "cancelled",
        "False 0 owner_shop",
        "cancelled",
    ]
