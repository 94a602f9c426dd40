# SPDX-License-Identifier: GPL-3.0-or-later
"""What is backed up is restored, and what cannot be restored is told."""

from __future__ import annotations

import contextlib
import datetime
import io
import json
import pathlib
import random
import secrets
import shlex
import shutil
import subprocess
import threading
import time
import typing as t

import minio
import minio.versioningconfig
import pytest

from harness import demo, lab_hosts, load, observed, replica_set, stores, support
from harness.stores import Store, backed_up, keeper, own_store, platform_name, program, queue, recovery_point

SETTINGS = "/etc/platform-backup/settings.json"
ELSEWHERE = "/run/platform-backup-test"  # on the backup host
KILLED = 137  # exit code after SIGKILL
PRIVATE = support.REPO / ".lab"


def settings(name: str, **changes: t.Any) -> str:
    """Another description of the same platform, for one test; the option that names it."""
    path = f"{ELSEWHERE}/{name}.json"
    code = f"import json; found = json.load(open({SETTINGS!r})); found.update({changes!r}); json.dump(found, open({path!r}, 'w'))"
    support.ssh(keeper(), f"mkdir -p -m 0700 {ELSEWHERE} && python3 -c {shlex.quote(code)}")
    return f"--settings={path}"


@pytest.fixture(scope="module", autouse=True)
def tidy() -> t.Iterator[None]:
    yield
    support.ssh(keeper(), f"umount {ELSEWHERE}/small 2>/dev/null; rm -rf {ELSEWHERE}")


@pytest.fixture(scope="module", autouse=True)
def current_ledger(converged_lab):
    """Hosts from a snapshot have no recent entry until the timer's next minute."""
    code, said = program("ledger")
    assert code == 0, said
    time.sleep(4)  # A backup takes what was there two seconds before it.


def test_a_restore_is_rehearsed_and_the_released_api_answers_on_it() -> None:
    """All systems from their newest backups; counts, ledger and tables are what they were. Damage would have been noticed."""
    code, said = program("run")
    assert code == 0, said
    verified = support.OUTPUT / "verified_backup.json"
    verified.unlink(missing_ok=True)
    done = support.playbook("drill", "-e", f"platform_verified_backup={verified}", playbook="playbooks/restore_drill.yml")
    assert done.code == 0, done.text[-3000:]
    newest = support.ssh(keeper(), "ls /srv/platform/backup/reports/*.json | tail -n 1 | xargs cat")
    report = json.loads(newest)
    print({tier: (system["seconds"], system["phases"]) for tier, system in report["systems"].items()}, report["seconds"])
    assert set(report["systems"]) == backed_up()
    assert report["wrong"] == []
    assert report["time"] - report["shared"] < 900
    assert report["systems"]["minio"]["tables"] > 0
    assert "graph" in report["systems"]["mongodb"]["phases"]
    assert time.time() - json.loads(verified.read_text())["mongodb"]["time"] < 900


@pytest.mark.long
def test_a_point_of_no_return_is_passed_with_a_verified_backup_only(tmp_path: pathlib.Path) -> None:
    stores.assert_needs_a_verified_backup("mongodb_finalize", tmp_path)


def restore(moment: int, *collections: str) -> str:
    """Back up, then bring collections back to that second; the second as the playbook was told."""
    code, said = program("run", "mongodb")
    assert code == 0, said
    chosen, name = datetime.datetime.fromtimestamp(moment, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ"), platform_name()
    asked = {"restore_tier": "mongodb", "restore_only": ",".join(collections), "restore_to": chosen, "restore_confirm": name}
    done = support.playbook("point-in-time", "-e", json.dumps(asked), playbook="playbooks/restore.yml")
    assert done.code == 0, done.text[-3000:]
    return chosen


@pytest.mark.long
def test_a_point_in_time_restore_has_what_was_acknowledged_before_it_and_nothing_later() -> None:
    with replica_set.client() as client:
        writes, number = client["restore_test"]["writes"], 0
        writes.drop()
        begun, acknowledged = {}, {}
        end = time.time() + 6
        while time.time() < end:
            number += 1
            begun[number] = time.time()
            writes.insert_one({"_id": number})
            acknowledged[number] = time.time()
        moment = int(end) - 2
        try:
            chosen = restore(moment, "restore_test.writes")
            found = {entry["_id"] for entry in writes.find()}
        finally:
            client.drop_database("restore_test")
    before = {one for one, when in acknowledged.items() if when < moment}
    after = {one for one, when in begun.items() if when >= moment}
    print(f"{len(found)} of {number} writes restored, {len(before)} were acknowledged before {chosen}")
    assert len(before) > 10 and len(after) > 10
    assert before <= found and not found & after


def write_of_each_kind(database: t.Any, name: str) -> None:
    """Each of these has a form of its own in a dump or in the oplog."""
    now, plain = datetime.datetime.now(datetime.UTC), database[f"{name} relat\N{LATIN SMALL LETTER O WITH ACUTE}rio"]
    plain.insert_many({"_id": number, "rank": number, "list": [1], "seen": now} for number in range(1200))
    plain.update_many({"_id": {"$lt": 50}}, {"$push": {"list": 2}, "$unset": {"seen": 1}})
    plain.find_one_and_update({"_id": 7}, {"$inc": {"rank": 5000}})
    plain.delete_many({"_id": {"$gt": 1000}})
    plain.create_index("rank", unique=True)
    plain.create_index("seen", expireAfterSeconds=86400)
    plain.drop_index(plain.create_index("list"))
    database.command("collMod", plain.name, validator={"rank": {"$gt": 100}})
    with database.client.start_session() as session, session.start_transaction():
        for number in range(5):  # more than one entry of the oplog holds
            database[f"{name}_transaction"].insert_one({"_id": number, "ballast": bytes(4 << 20)}, session=session)
    database.create_collection(f"{name}_capped", capped=True, size=4096, max=5).insert_many({"_id": number} for number in range(20))
    database.create_collection(f"{name}_clustered", clusteredIndex={"key": {"_id": 1}, "unique": True}).insert_one({"_id": 1})
    database[name + "\N{LATIN SMALL LETTER O WITH ACUTE}" * 50].insert_one({"_id": 1})  # too long for the name of a file
    database.create_collection(f"{name}_empty", collation={"locale": "pt"})
    database.create_collection(f"{name}_view", viewOn=plain.name, pipeline=[{"$match": {"rank": 3}}])
    series = database.create_collection(f"{name}_series", timeseries={"timeField": "at", "metaField": "station"})
    for number in range(10):
        series.insert_one({"_id": number, "at": now + datetime.timedelta(seconds=number), "station": number % 2})


def content(database: t.Any) -> dict[str, t.Any]:
    """Options, indexes and a hash of the documents, by collection."""
    return {
        entry["name"]: (
            entry["options"],
            entry["type"] == "view" or database[entry["name"]].index_information(),
            hash(repr([sorted(document.items()) for document in database[entry["name"]].find().sort("_id")])),
        )
        for entry in database.list_collections()
        if not entry["name"].startswith("system.")
    }


@pytest.mark.long
def test_each_kind_of_collection_and_write_comes_back_from_base_and_oplog() -> None:
    with replica_set.client() as client:
        database = client["restore_kinds"]
        try:
            write_of_each_kind(database, "base")
            database["base_empty"].rename("base_renamed")  # asks for a new base
            code, said = program("run", "mongodb")
            assert code == 0, said
            write_of_each_kind(database, "oplog")
            database["base_series"].insert_one({"_id": 10, "at": datetime.datetime.now(datetime.UTC), "station": 0})
            wanted, moment = content(database), int(time.time()) + 1
            time.sleep(2)
            client.drop_database(database)
            restore(moment, *(f"{database.name}.{name}" for name in wanted))
            assert content(database) == wanted
            code, said = program("run", "mongodb")
            assert code == 0, said
        finally:
            client.drop_database(database)


@pytest.mark.long
def test_what_is_restored_beside_the_platform_can_be_read_until_it_is_ended() -> None:
    """Through a drill, and with the password only."""
    code, said = program("run")
    assert code == 0, said
    for tiers in (["redis"], []):  # the second takes the place of the first
        code, said = program("beside", *tiers)
        assert code == 0, said
    found = json.loads(said)
    assert {tier: one["wrong"] for tier, one in found.items()} == dict.fromkeys(backed_up(), [])
    code, said = program("drill", "redis")
    assert code == 0, said
    address = found["redis"]["reached"].split()[2]
    ask = f"import redis, sys; print(redis.Redis({address!r}, password=sys.stdin.read() or None).dbsize())"
    assert int(support.ssh(keeper(), f"python3 -c {shlex.quote(ask)} < {found['redis']['password']}")) > 0
    assert "AuthenticationError" in support.ssh(keeper(), f"python3 -c {shlex.quote(ask)} < /dev/null 2>&1", check=False)
    assert "restored-beside.timer" in support.ssh(keeper(), "systemctl list-timers --all")
    code, said = program("end")
    assert code == 0, said
    assert "restored-beside" not in support.ssh(keeper(), "docker ps --all; docker network ls; systemctl list-timers --all; ls /run")


@pytest.mark.long
def test_a_repository_that_cannot_take_a_backup_is_named() -> None:
    """A wrong key, no room left; and a clock that is wrong. The good repository's last snapshot stays what it was."""
    code, said = program("run", "redis")
    assert code == 0, said
    code, said = program(settings("key", key="another"), "run", "redis")
    assert (code, "WRONG_KEY" in said) == (1, True), said
    support.ssh(keeper(), f"mkdir -p {ELSEWHERE}/small && mount -t tmpfs -o size=32k tmpfs {ELSEWHERE}/small")
    code, said = program(settings("full", repositories=[f"{ELSEWHERE}/small"]), "run", "minio")
    assert (code, "FULL" in said) == (1, True), said
    support.ssh(keeper(), "command -v faketime || apt-get install -qq -y faketime", timeout=120)
    code, said = program("run", "redis", before="faketime -f +1h")
    assert (code, "CLOCK" in said) == (1, True), said
    code, said = program("drill", "redis")
    assert code == 0, said


@pytest.mark.long
def test_a_repository_that_disappears_in_the_middle_of_a_backup_is_named() -> None:
    """A server of its own for this test ends as soon as it has the first part of the data."""
    ballast, unit = "/srv/platform/backup/sets/minio/ballast", "platform-backup-test-server"
    serve = f"systemd-run --quiet --collect --unit={unit} restic-rest-server --no-auth --path {ELSEWHERE}/served --listen 127.0.0.1:8441"
    stop = f"until ls {ELSEWHERE}/served/backup/minio/data/*/* >/dev/null 2>&1; do sleep 0.02; done; systemctl stop {unit}"
    option = settings("gone", repositories=["rest:http://127.0.0.1:8441/backup"])
    support.ssh(keeper(), f"{serve}; head -c 300M /dev/urandom > {ballast}")
    try:
        code, said = program(option, "run", "minio", before=f"(timeout 100 sh -c {shlex.quote(stop)} >/dev/null 2>&1 &);")
    finally:
        support.ssh(keeper(), f"rm -f {ballast}; systemctl stop {unit}", check=False)
    assert (code, "GONE" in said) == (1, True), said
    code, said = program("run", "minio")
    assert code == 0, said


@pytest.mark.long
def test_a_backup_that_is_killed_leaves_the_last_one_usable() -> None:
    """SIGKILL in a dump, in an upload, in a drill: the next run goes on by itself."""
    home = "/srv/platform/backup/sets/mongodb"
    anew = f"rm -f {home}/manifest.json;"
    code, said = program("run", "mongodb", before=anew)
    assert code == 0, said
    whole = json.loads(said)["mongodb"]["seconds"]
    moments = [round(whole * (part + random.random()) / 8 + 0.1, 2) for part in range(8)]
    codes = [program("run", "mongodb", before=f"{anew} timeout -s KILL {seconds}")[0] for seconds in moments]
    print(f"killed after {moments} of {whole} s: {codes}")
    assert KILLED in codes and set(codes) <= {KILLED, 0}
    assert program("drill", "mongodb", before="timeout -s KILL 5")[0] == KILLED
    code, said = program("drill", "mongodb")
    assert code == 0, said
    code, said = program("run", "mongodb")
    assert code == 0, said
    left = support.ssh(keeper(), f"ls {home}").split()
    assert len([name for name in left if name.startswith("base-")]) == 1, left


@pytest.mark.long
def test_a_restore_that_is_killed_while_it_writes_replaces_nothing_and_can_be_repeated() -> None:
    """The newest backup is by then its own safety copy, which has the damage."""
    asked = json.dumps({"restore_tier": "mongodb", "restore_only": "restore_killed.rows", "restore_to": "newest", "restore_confirm": platform_name()})
    with replica_set.client() as client:
        database = client["restore_killed"]
        support.ssh(keeper(), "systemctl stop platform-backup@mongodb.timer")
        try:
            database["rows"].insert_many({"_id": number, "ballast": bytes(1000)} for number in range(30000))
            time.sleep(2)
            code, said = program("run", "mongodb")
            assert code == 0, said
            database["rows"].delete_many({"_id": {"$lt": 1000}})
            killed = support.start_playbook("restore-killed", "-e", asked, playbook="playbooks/restore.yml")
            support.wait_for("the first writes", lambda: len(database.list_collection_names()) > 1, 300, 0.02)
            support.ssh(keeper(), "pkill -KILL -f '[i]nto-place'")
            assert killed.wait(120) != 0
            assert database["rows"].count_documents({}) == 29000
            done = support.playbook("restore-repeated", "-e", asked, playbook="playbooks/restore.yml")
            assert done.code == 0, done.text[-3000:]
            assert (database.list_collection_names(), database["rows"].count_documents({})) == (["rows"], 30000)
        finally:
            client.drop_database(database)
            support.ssh(keeper(), "systemctl start platform-backup@mongodb.timer")


@pytest.mark.long
def test_slices_go_on_while_a_new_base_is_dumped() -> None:
    """Killed in the dump, it begins anew. What is restored from it afterwards has all that the ledger knows."""
    home = "/srv/platform/backup/sets/mongodb"
    older = (
        f"import json; path = '{home}/manifest.json'; found = json.load(open(path)); found['bases'][-1]['version'] = 'older'; json.dump(found, open(path, 'w'))"
    )
    code, said = program("run", "mongodb")
    assert code == 0, said
    before = support.ssh(keeper(), f"ls -d {home}/base-*").split()
    support.ssh(keeper(), f"python3 -c {shlex.quote(older)}")
    code, said = program("run", "mongodb")
    assert code == 0, said
    assert support.ssh(keeper(), f"ls -d {home}/base-*").split() == before
    support.ssh(keeper(), "timeout -s KILL 1 platform-backup base", check=False)
    code, said = program("run", "mongodb", before="(platform-backup base >/dev/null 2>&1 &);")
    assert code == 0, said
    for verb in ("base", "run", "drill"):  # the first waits for the one that runs
        code, said = program(verb, "mongodb")
        assert code == 0, said
    assert support.ssh(keeper(), f"ls -d {home}/base-*").split()[-1] > before[-1]


@pytest.mark.long
def test_a_damaged_set_is_noticed_and_begun_anew() -> None:
    home = "/srv/platform/backup/sets/mongodb"
    support.ssh(keeper(), f"ls -S {home}/base-*/*/*.bson | head -n 1 | xargs truncate -s -1")
    code, said = program("run", "mongodb")
    assert code == 0 and "TRUNCATED" in said, said
    code, said = program("drill", "mongodb")
    assert code == 0, said


@pytest.fixture
def elsewhere() -> t.Iterator[Store]:
    """Another deployment of MinIO than the platform's. It lies on the backup host, and its key lives as long as the test."""
    store = Store(f"{support.address(keeper())}:9002", "elsewhere", secrets.token_hex(20))
    image = observed.container(keeper(), "minio")["Image"]
    certificates, chain = f"{ELSEWHERE}/certificates", "inet platform input"
    files = {"restic-rest-server/platform/tls.crt": "public.crt", "restic-rest-server/platform/tls.key": "private.key", "platform-backup/ca.crt": "CAs/ca.crt"}
    options = f"--name=elsewhere --network=host --user=0 --volume=/data --volume={certificates}:/certificates:ro"
    login = f"--env=MINIO_ROOT_USER={store.access_key} --env=MINIO_ROOT_PASSWORD={store.secret_key}"
    commands = [
        f"mkdir -p {certificates}/CAs",
        *(f"cp /etc/{source} {certificates}/{name}" for source, name in files.items()),
        f"docker run --detach {options} {login} {image} server --certs-dir=/certificates --address=:9002 /data",
        f"nft insert rule {chain} tcp dport 9002 accept",
    ]
    try:
        support.ssh(keeper(), " && ".join(commands), timeout=120)
        ask = f"curl --fail --silent --cacert /etc/platform-backup/ca.crt https://{store.endpoint}/minio/health/live"
        support.wait_for("MinIO elsewhere", lambda: support.ssh(keeper(), ask) == "", 60)
        yield store
    finally:
        support.ssh(keeper(), f"nft -a list chain {chain} | sed -n 's/.*dport 9002 .*handle //p' | xargs -rn1 nft delete rule {chain} handle", check=False)
        support.ssh(keeper(), "docker rm --force --volumes elsewhere", check=False)


@pytest.mark.long
def test_a_repository_in_s3_restores_what_it_was_given(elsewhere: Store) -> None:
    keys = {"AWS_ACCESS_KEY_ID": elsewhere.access_key, "AWS_SECRET_ACCESS_KEY": elsewhere.secret_key}
    option = settings("s3", repositories=[f"s3:https://{elsewhere.endpoint}/platform-backup"], s3=keys)
    for verb in ("run", "drill"):
        code, said = program(option, verb, "redis")
        assert code == 0, said
    assert [bucket.name for bucket in elsewhere.client().list_buckets()] == ["platform-backup"]


@pytest.mark.long
def test_a_backup_of_a_bucket_has_each_object_that_was_there_and_no_deleted_one() -> None:
    """Names with accents are sorted in another way once they are encoded, and have two forms in Unicode, which are two objects."""
    here = own_store()
    folder = f"e2e-{time.time_ns():x}"
    kept = {"marca.csv", "relat\N{LATIN SMALL LETTER O WITH ACUTE}rio.csv", "relato\N{COMBINING ACUTE ACCENT}rio.csv"}
    try:
        for name in [*kept, "mar\N{LATIN SMALL LETTER C WITH CEDILLA}o.csv"]:
            here.put_object("bronze", f"{folder}/{name}", io.BytesIO(name.encode()), len(name.encode()))
        here.remove_object("bronze", f"{folder}/mar\N{LATIN SMALL LETTER C WITH CEDILLA}o.csv")
        time.sleep(4)  # a backup takes what was there two seconds before it
        code, said = program("run", "minio")
        assert code == 0, said
        found = support.ssh(keeper(), f'cd /srv/platform/backup/sets/minio/bronze/{folder} && for name in *; do cat "$name"; echo; done')
        assert sorted(found.split()) == sorted(kept)
    finally:
        for name in kept:
            here.remove_object("bronze", f"{folder}/{name}")


@pytest.mark.long
def test_a_bucket_is_replicated_to_another_deployment(elsewhere: Store) -> None:
    there, name = elsewhere.client(), f"e2e/{time.time_ns():x}"
    there.make_bucket("bronze", object_lock=True)
    there.set_bucket_versioning("bronze", minio.versioningconfig.VersioningConfig("Enabled"))
    here = own_store()

    def arrived() -> list[str | None]:
        return [found.object_name for found in there.list_objects("bronze", "e2e/", recursive=True)]

    def settle(log: str, **settings: t.Any) -> None:
        done = support.playbook(log, "-e", json.dumps({"tier": "minio", **settings}), playbook="playbooks/tier.yml")
        assert done.code == 0, done.text[-3000:]

    settle("replicated", minio_replication={**elsewhere._asdict(), "buckets": ["bronze"]})
    try:
        here.put_object("bronze", name, io.BytesIO(b"x"), 1)
        took = support.wait_for("the object", lambda: name in arrived(), 60)
        here.remove_object("bronze", name)
        support.wait_for("its deletion", lambda: name not in arrived(), 60)
    finally:
        settle("replicated-no-more")
    print(f"an object was at the other deployment after {took:.1f} s")
    here.put_object("bronze", name, io.BytesIO(b"x"), 1)
    time.sleep(3 + 2 * took)
    assert name not in arrived()
    here.remove_object("bronze", name)


@contextlib.contextmanager
def writing(prefix: str) -> t.Iterator[dict[str, dict[str, float]]]:
    """Names that begin with the prefix are written into all stores, one a second; when each was acknowledged, by tier."""
    token, objects, stop = load.token(), own_store(), threading.Event()
    writers: dict[str, t.Callable[[str], object]] = {
        "mongodb": lambda name: load.ask(token, "PUT", f"/api/v1/insights/{name}", {"title": name})[0] == 201,
        "minio": lambda name: objects.put_object("bronze", f"e2e/{name}", io.BytesIO(b"x"), 1),
        "redis": lambda name: queue(f"SET {name} 1 EX 86400"),
    }
    acknowledged: dict[str, dict[str, float]] = {tier: {} for tier in writers}

    def write(tier: str) -> None:
        while not stop.wait(1):
            name = f"{prefix}-{time.time_ns():x}"
            with contextlib.suppress(Exception):  # whatever a client raises is a write that nobody was promised
                if writers[tier](name):
                    acknowledged[tier][name] = time.time()

    for tier in writers:
        threading.Thread(target=write, args=(tier,), daemon=True).start()
    try:
        yield acknowledged
    finally:
        stop.set()


def recovery_points() -> dict[str, float]:
    """How far the backups say that they reach, in seconds since the epoch."""
    return {tier: recovery_point(tier) for tier in ("mongodb", "minio", "redis")}


def take_from_escrow(file: pathlib.Path) -> dict[str, str]:
    """Fetch the controller's secrets from the repository; what playbooks/secrets.yml has to be told."""
    code, said = program("prune")  # the nightly job
    assert code == 0, said
    fetch = f"RESTIC_PASSWORD=escrow restic --no-lock -r /srv/platform/backup/repositories/backup/escrow restore latest --target {ELSEWHERE}/escrow >&2"
    command = support.ssh_command(keeper(), f"{fetch} && ls -t {ELSEWHERE}/escrow/escrow-*.age | head -n 1 | xargs cat")
    file.write_bytes(subprocess.check_output(command, cwd=support.REPO, timeout=120))
    return {"secrets_escrow": str(file), "secrets_identity": str(PRIVATE / "escrow-key.txt")}


@pytest.mark.long
def test_all_hosts_are_lost_under_write_traffic_and_the_platform_comes_back(tmp_path: pathlib.Path) -> None:
    """Left are the repository as the timers have filled it, the age key and this checkout. What was acknowledged before the recovery point is there."""
    saved, prefix = tmp_path / "repositories.tar", f"lost-{secrets.token_hex(3)}"
    with load.Load(load.token()) as linked:
        pass
    with writing(prefix) as acknowledged:
        wanted = time.time() + 40
        escrow = take_from_escrow(tmp_path / "escrow.age")
        support.wait_for("backups by the timers", lambda: min(recovery_points().values()) > wanted, 600, 5)
        reached = recovery_points()
        with saved.open("wb") as stream:
            subprocess.run(
                support.ssh_command(keeper(), "tar c -C /srv/platform/backup repositories"), cwd=support.REPO, stdout=stream, check=True, timeout=600
            )
        lost = time.time()
        subprocess.run(["docker", "rm", "--force", "--volumes", *(f"{support.LAB}-{host}" for host in support.hosts())], check=True, capture_output=True)
    ca = pathlib.Path(support.ca_file()).read_text()
    for name in ("pki", "group_vars/all/vault.yml"):
        shutil.move(support.INVENTORY / name, tmp_path)

    password = str(PRIVATE / "vault-password")
    done = support.playbook("from-escrow", "-e", json.dumps(escrow), playbook="playbooks/secrets.yml", PLATFORM_VAULT_PASSWORD_FILE=password)
    assert done.code == 0, done.text[-3000:]
    lab_hosts.add(demo.DEMO.hosts, demo.DEMO.access_folder)
    with saved.open("rb") as stream:
        command = support.ssh_command(keeper(), "mkdir -p /srv/platform/backup && tar x -C /srv/platform/backup")
        subprocess.run(command, cwd=support.REPO, stdin=stream, check=True, timeout=600)
    saved.unlink()
    done = support.playbook("disaster-recovery", "-e", f"restore_confirm={platform_name()}", playbook="playbooks/disaster_recovery.yml", timeout=3600)
    assert done.code == 0, done.text[-3000:]
    print(f"RTO {time.time() - lost:.0f} s")

    token = load.token()
    found = {
        "mongodb": {name for name in acknowledged["mongodb"] if load.ask(token, "GET", f"/api/v1/insights/{name}")[0] == 200},
        "minio": {str(one.object_name).removeprefix("e2e/") for one in own_store().list_objects("bronze", f"e2e/{prefix}")},
        "redis": set(queue(f"KEYS '{prefix}-*'")),
    }
    for tier, writes in acknowledged.items():
        promised = {name for name, when in writes.items() if when < reached[tier]}
        assert len(promised) > 10 and promised <= found[tier], tier
        rpo = lost - max(when for name, when in writes.items() if name in found[tier])
        print(f"{tier}: RPO {rpo:.0f} s; {len(found[tier])} of {len(writes)} writes are there, {len(promised)} had to be")
        assert rpo < 900
    assert load.ask(token, "GET", f"/api/v1/insights/{linked.name(0)}/neighbours")[1]["links"]
    assert load.ask(token, "GET", "/api/v1/tables")[1]["tables"]
    assert pathlib.Path(support.ca_file()).read_text() == ca
