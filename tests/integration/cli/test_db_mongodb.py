# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db` against a real MongoDB, with the rights that the role gives."""

import json
import os
import pathlib
import re

import bson
import pymongo
import pytest
from database_members import ADDRESS, USER, Site, account, eventually

pytestmark = pytest.mark.servers

START = f"""
mkdir /data/own
exec mongod --dbpath=/data/own --bind_ip={ADDRESS} --replSet=set --keyFile=/live/keyfile --wiredTigerCacheSizeGB=0.25 \
  --tlsMode=requireTLS --tlsCertificateKeyFile=/live/tls/pem --tlsCAFile=/live/tls/ca.crt \
  --tlsAllowConnectionsWithoutCertificates
"""
URL = f"mongodb://__system:thekeyfile@{ADDRESS}/?authSource=local&directConnection=true&tls=true"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    site = Site(tmp_path_factory.mktemp("mongodb"))
    with (
        site.server("mongodb", START, {"live/keyfile": "thekeyfile"}) as site.container,
        pymongo.MongoClient(URL, tlsCAFile=str(site.authority.file)) as site.mongo,
    ):
        admin, shop = site.mongo.admin, site.mongo.shop
        eventually(lambda: admin.command("replSetInitiate", {"_id": "set", "members": [{"_id": 0, "host": ADDRESS}]}))
        eventually(lambda: admin.command("hello")["isWritablePrimary"])
        for app in ("shop", "blog"):
            user = account(app, "mongodb")[0]
            admin.command("createUser", user["name"], pwd=user["password"], roles=user["roles"])
        shop.items.insert_many({"name": f"item-{n:04}", "raw": b"\xff" * 4, "n": bson.Int64(n)} for n in range(2000))
        shop.items.create_index("name", unique=True)
        shop.command("collMod", "items", validator={"n": {"$gt": 5}})
        shop.create_collection("é.empty", capped=True, size=4096)
        shop.create_collection("a*view", viewOn="items", pipeline=[{"$match": {"n": 3}}])
        shop["system.js"].insert_one({"_id": "one", "value": bson.Code("function () { return 1 }")})
        site.dump = site.verb("db_dump", "shop", "mongodb", plain=True).stdout
        yield site


def content(database):
    found = {}
    for each in database.list_collections(filter={"name": {"$ne": "system.views"}}):
        collection = database[each["name"]]
        indexes = collection.index_information() if each["type"] != "view" else None
        found[each["name"]] = each["options"], indexes, list(collection.find().sort("_id"))
    return found


@pytest.fixture
def before(site):
    site.mongo.blog.former.insert_one({})
    yield content(site.mongo.blog)
    assert not site.clients()


def test_a_dump_of_another_database_replaces_all_data_and_the_backup_undoes_it(site, before):
    backup = json.loads(site.load("blog", "mongodb", site.dump).stdout)["backup"]
    assert content(site.mongo.blog) == content(site.mongo.shop)
    site.load("blog", "mongodb", pathlib.Path(backup).read_bytes())
    assert content(site.mongo.blog) == before


def test_one_database_is_taken_from_a_dump_of_a_whole_server(site, before):
    words = ["mongodump", f"--uri={URL}&tlsCAFile=/live/tls/ca.crt", "--archive", "--oplog"]
    site.load("blog", "mongodb", site.run("docker", "exec", site.container, *words).stdout, source="shop")
    assert content(site.mongo.blog) == content(site.mongo.shop) != before


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda dump: b"PGDMP", b"not a dump"),
        (lambda dump: dump[: len(dump) // 2], b"truncated"),
        # mongorestore reports the error of its archive's parser or of the collection's reader, whichever is first.
        (lambda dump: dump.replace(b"item-1999", b"item-9999"), b"CRC mismatch|archive io error"),
    ],
)
def test_a_bad_dump_changes_nothing(site, before, damage, message):
    said = site.load("blog", "mongodb", damage(site.dump), status=1).stderr
    assert re.search(message, said), said.decode()
    assert content(site.mongo.blog) == before


def test_data_that_cannot_be_backed_up_is_not_replaced(site):
    site.mongo.blog.create_collection("series", timeseries={"timeField": "at"})
    before = content(site.mongo.blog)
    done = site.corrente("db", "import", "blog", "mongodb", "--yes", given=site.dump, status=2)
    assert b"time series" in done.stdout + done.stderr and b"as it was" in done.stdout + done.stderr
    assert content(site.mongo.blog) == before and not any((site.home / "held").iterdir())
    site.mongo.blog.series.drop()


def test_a_loaded_dump_that_has_lost_a_collection_replaces_nothing(site, before):
    (site.home / "dump").write_bytes(site.dump)
    loaded = json.loads(site.verb("db_stage", "blog", "mongodb", path=str(site.home / "dump"), source="").stdout)
    site.mongo.blog.drop_collection(loaded["staged"][0] + "items")
    assert b"are there now" in site.verb("db_exchange", "blog", "mongodb", 1, backup="", **loaded).stderr
    assert content(site.mongo.blog) == before


def test_the_dump_of_an_empty_database_can_be_imported(site):
    site.mongo.drop_database("blog")
    empty = site.corrente("db", "dump", "blog", "mongodb").stdout
    site.mongo.blog.former.insert_one({})
    site.load("blog", "mongodb", empty)
    assert not content(site.mongo.blog)


def test_the_shell_opens(site):
    words, script = ["db", "shell", "shop", "mongodb"], "db.items.countDocuments()"
    assert site.corrente(*words, "--", "--eval", script).stdout == b"2000\n"
    shown = site.corrente(*words, given=f"{script}\n".encode()).stdout
    assert b"2000" in shown and account("shop", "mongodb")[0]["password"].encode() not in shown


def test_an_image_without_mongosh_is_refused(site):
    """The command takes the image of the tier's newest container."""
    image = os.environ.get("MONGODB_TEST_IMAGE", "novacorrente-lab/mongodb:latest")
    bare = site.run("docker", "run", "--detach", "--network=none", "--entrypoint=rm", image, "/usr/bin/mongosh")
    containers = [bare.stdout.strip()]
    site.run("docker", "wait", *containers)
    without = site.run("docker", "commit", *containers).stdout.strip()
    try:
        words = ["--label=novacorrente.tier=mongodb", f"--user={USER}", f"-v{site.home}/srv/mongodb/live:/live:ro"]
        words += ["--detach", "--network=none", "--entrypoint=sleep", without, "300"]
        containers.append(site.run("docker", "run", *words).stdout.strip())
        assert b"has no mongosh" in site.corrente("db", "shell", "shop", "mongodb", status=1).stderr
    finally:
        site.run("docker", "rm", "--force", "--volumes", *containers)
        site.run("docker", "rmi", without)
