# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups, drills and restores of a real MongoDB: unusual collections, and an oplog that rolls over."""

from __future__ import annotations

import datetime
import json
import os
import time

import bson
import pytest
from backup_host import backed_up
from store_servers import MongoDB

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from ansible_collections.novacorrente.platform.programs.mongodb.copying import RAW

pytestmark = pytest.mark.servers

NOW = datetime.datetime.now(datetime.UTC)


@pytest.fixture
def host(tmp_path):
    with backed_up(MongoDB(tmp_path)) as found:
        yield found


def content(server):
    shop, found = server.client.get_database("shop", RAW), {}
    for entry in shop.cursor_command("listCollections", codec_options=RAW, filter={"name": {"$not": {"$regex": r"^system\."}}}):
        collection = shop[entry["name"]]
        indexes = entry["type"] == "view" or server.client.shop[entry["name"]].index_information()
        rows = [hash(bytes(row.raw)) for row in collection.find()]
        found[entry["name"]] = (entry["options"].raw, indexes, rows if entry["options"].get("capped") else sorted(rows))
    return found


def options_and_indexes(shop):
    shop.rules.insert_many({"_id": number, "rank": number, "at": NOW, "$a.b": "word"} for number in range(50))
    shop.rules.create_index("rank", unique=True, partialFilterExpression={"rank": {"$gt": 3}})
    shop.rules.create_index("at", expireAfterSeconds=86400)
    shop.rules.create_index([("title", "text")], hidden=True)
    shop.command("collMod", "rules", validator={"rank": {"$gt": 100}})
    shop.create_collection("capped", capped=True, size=4096, max=5).insert_many({"_id": -n} for n in range(20))
    shop.create_collection("clustered", clusteredIndex={"key": {"_id": 1}, "unique": True}).insert_one({"_id": 1})
    shop.create_collection("empty", collation={"locale": "pt"}, changeStreamPreAndPostImages={"enabled": True})


def large_documents(shop):
    for number in range(16):
        shop[f"large{number % 4}"].insert_one({"data": bytes(16 * 2**20 - 100)})
        shop.client.admin.command("fsync")  # the role's default cache takes them only one at a time


def longest_name(shop):
    shop["x" * 250].insert_one({"_id": 1})


def name_like_a_leftover(shop):
    shop["restored.orders"].insert_one({"_id": 1})


def time_series(shop):
    for name in ("a*b", "c\\d"):
        shop.create_collection(name, timeseries={"timeField": "at"}, expireAfterSeconds=86400).insert_one({"at": NOW})


def views(shop):
    shop.create_collection("ever", viewOn="plain", pipeline=[{"$set": {"until": bson.DatetimeMS(2**60)}}])
    shop.create_collection("again", viewOn="ever", pipeline=[])


def all_kinds(shop):
    for fill in (options_and_indexes, longest_name, name_like_a_leftover, time_series, views):
        fill(shop)


@pytest.mark.parametrize("fill", [all_kinds, pytest.param(large_documents, marks=pytest.mark.rare)])
def test_what_passes_the_drill_is_restored(host, fill):
    host.server.write("plain")
    fill(host.server.client.shop)
    wanted = content(host.server)
    host.back_up()
    drilled = host.succeed("drill")["systems"]["mongodb"]
    host.recover()
    assert content(host.server) == wanted
    print(drilled["phases"])


@pytest.mark.rare
def test_a_name_that_has_become_another_kind_of_collection_is_restored(host):
    shop = host.server.client.shop
    for name in ("one", "two"):
        host.server.write(name)
    time_series(shop)
    shop.create_collection("view", viewOn="one", pipeline=[])
    wanted = content(host.server)
    host.back_up()
    host.server.client.drop_database(shop)
    shop.create_collection("one", viewOn="view", pipeline=[])
    shop.create_collection("two", timeseries={"timeField": "at"})
    for name in ("view", "a*b"):
        host.server.write(name)
    host.restore()
    assert content(host.server) == wanted


def roll_over(server):
    """Write until the oplog has lost all that it has now."""
    oplog = server.client.local["oplog.rs"]
    newest = oplog.find_one(sort=[("$natural", -1)])["ts"]
    for _ in range(400):
        server.client.ballast.rows.replace_one({"_id": 1}, {"data": os.urandom(2**20)}, upsert=True)
        time.sleep(0.2)
        if oplog.find_one()["ts"] > newest:
            return
    pytest.fail("the oplog has not rolled over")


def next_second():
    time.sleep(1)
    moment = iso(int(time.time()))
    time.sleep(1)
    return moment


@pytest.mark.parametrize("by", ["a restore", pytest.param("the application", marks=pytest.mark.rare)])
def test_a_collection_that_was_replaced_leaves_no_stray_one_in_a_later_restore(host, by):
    shop = host.server.client.shop
    host.server.write("orders", "old")
    moment = host.back_up()
    if by == "a restore":
        host.restore(f"--to={moment}")
        # The last release has no such command.
        host.run("after-restore", "mongodb")
    else:
        host.server.write("incoming", "old")
        shop.incoming.rename("orders", dropTarget=True)
    host.server.write("orders", "new")
    host.restore(f"--to={next_second()}")
    assert (shop.list_collection_names(), host.server.read()) == (["orders"], {"orders": "new"})


def change_the_catalog(shop):
    """Renames and $out, with changes of indexes before and after them."""
    shop.users_new.rename("users", dropTarget=True)
    shop.command("collMod", "users", index={"name": "at_1", "expireAfterSeconds": 172800, "hidden": True})
    shop.users.drop_index("gone_1")
    shop.users.create_index("later", collation={"locale": "simple"})
    # The old name is used again, for documents that its former index would refuse.
    shop.users_new.insert_many([{"email": "same"}, {"email": "same"}])
    shop.rules.rename("laws")
    shop.laws.aggregate([{"$project": {"rank": 1}}, {"$out": "report"}])
    shop.client.admin.command("renameCollection", "other.guests", to="shop.guests")
    shop.series.drop_index("value_1")
    shop.series.create_index([("more", -1)])
    series = {"db": "shop", "coll": "a*b", "timeseries": {"timeField": "at"}}
    shop.laws.aggregate([{"$project": {"at": 1}}, {"$out": series}])
    with shop.client.start_session() as session, session.start_transaction():
        shop.in_transaction.create_index("key", unique=True, session=session)


def test_a_restore_has_the_indexes_and_collections_of_its_moment(host):
    shop = host.server.client.shop
    options_and_indexes(shop)
    shop.create_collection("a*b", timeseries={"timeField": "at"}).create_index("at")
    shop.create_collection("series", timeseries={"timeField": "at", "metaField": "of"}).create_index("value")
    shop.create_collection("users_new", collation={"locale": "pt"})
    for collection in (shop.users_new, shop.client.other.guests):
        collection.insert_one({"email": "ana@example.org"})
        collection.create_index("email", unique=True)
    shop.users_new.create_index("at", expireAfterSeconds=86400)
    shop.users_new.create_index("gone")
    shop.users.create_index("old")
    shop.report.create_index("rank", unique=True)
    host.back_up()
    change_the_catalog(shop)
    wanted, moment = content(host.server), next_second()
    shop.users.drop_index("email_1")
    shop.users.insert_one({"email": "ana@example.org"})
    host.restore(f"--to={moment}")
    found = content(host.server)
    assert {name: sorted(each[1]) for name, each in found.items()} == {n: sorted(e[1]) for n, e in wanted.items()}
    assert found == wanted and not host.server.client.other.list_collection_names()


def test_a_recovery_has_the_result_of_a_restore_or_says_that_it_lacks_it(host):
    host.server.write("orders", "good")
    moment = host.back_up()
    host.server.write("orders", "damage")
    host.restore(f"--to={moment}")
    is_listed = host.succeed("points")["mongodb"].get("restored")
    notes = host.recover()["notes"]
    assert host.server.read() == {"orders": "damage"}
    assert is_listed and any("from before the restore" in note for note in notes)

    host.restore(f"--to={moment}")
    assert host.succeed("after-restore", "mongodb")["lines"] == ["The restored data are backed up."]
    assert not host.succeed("points")["mongodb"]["restored"]
    assert not host.recover()["notes"] and host.server.read() == {"orders": "good"}


@pytest.mark.rare
def test_a_write_during_a_restore_is_in_a_backup_although_the_oplog_rolls_over(host):
    host.server.write("orders", "old")
    host.back_up()
    with host.paused("subprocess:run:--dir=/set/final", "restore", "--into-place"):
        host.server.write("orders", "during")
        moment = next_second()
        roll_over(host.server)
    assert host.server.read() == {"orders": "old"}
    assert "gap" not in host.succeed("run")["mongodb"]
    host.restore(f"--to={moment}")
    assert host.server.read() == {"orders": "during"}


@pytest.mark.rare
def test_a_dump_may_take_longer_than_the_oplog_lasts(host):
    admin = host.server.client.admin
    host.server.write("first", "old")
    host.back_up()
    host.server.client.shop.first.rename("orders")  # the next backup needs a dump
    point, hold = "failCommand", {"blockConnection": True, "blockTimeMS": 75000}
    hold.update(failCommands=["find"], namespace="shop.orders")
    hits = admin.command("configureFailPoint", point, mode={"times": 1}, data=hold)["count"]
    with host.start("run") as backup:
        admin.command("waitForFailPoint", point, timesEntered=hits + 1, maxTimeMS=120000)
        host.server.write("late", "during")
        roll_over(host.server)
        output, errors = backup.communicate(timeout=300)
    assert backup.returncode == 0, errors
    assert "gap" not in json.loads(output)["mongodb"]
    host.recover()
    assert host.server.read() == {"orders": "old", "late": "during"}
