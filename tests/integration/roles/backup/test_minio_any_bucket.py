# SPDX-License-Identifier: GPL-3.0-or-later
"""`access: all` on a real MinIO with one drive: its rights, and the backups of the buckets that it creates."""

import contextlib
import io
import json
import pathlib
import time
import types

import minio
import pytest
import urllib3
import yaml
from backup_host import backed_up
from backup_runner import name_of
from minio.commonconfig import COMPLIANCE, ENABLED, Filter, Tags
from minio.credentials import StaticProvider
from minio.lifecycleconfig import Expiration, LifecycleConfig, Rule
from minio.objectlockconfig import DAYS, ObjectLockConfig
from module_fixtures import run_module  # noqa: F401 -- a fixture
from store_servers import REPOSITORY, MinIO

from ansible_collections.novacorrente.platform.plugins.module_utils._minio.settings import normal_policy
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import complete
from ansible_collections.novacorrente.platform.programs.backup_base.containers import Scratch
from ansible_collections.novacorrente.platform.programs.copies.source import Source
from ansible_collections.novacorrente.platform.programs.copies.stores import serve_buckets
from ansible_collections.novacorrente.platform.programs.minio import backup
from ansible_collections.novacorrente.platform.programs.minio.index import Index

pytestmark = pytest.mark.servers
PUBLIC = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::gold/*"}


@pytest.fixture
def host(tmp_path):
    with backed_up(MinIO(tmp_path)) as found:
        found.server.config.update(declared=["scratch", "probe"])
        yield found


def application(server, access):
    """A client with the account that the descriptor gives to the application `shop`."""
    offer = complete(yaml.safe_load((REPOSITORY / "roles/minio/meta/tier.yml").read_bytes()))["offers"]
    fields = services.fields_of("shop", {"access": access}, offer, {"addresses": {}}, "seed", access)
    policy = {"Version": "2012-10-17", "Statement": services.account_of(offer, fields)["policy"]["statements"]}
    address, trust = server.config["members"][0], urllib3.PoolManager(ca_certs=server.ca_file)
    admin = minio.MinioAdmin(endpoint=address, credentials=StaticProvider(**server.login), http_client=trust)
    admin.policy_add(access, policy=policy)
    # Otherwise every run would write the policy again.
    assert normal_policy(json.loads(admin.policy_list())[access]) == normal_policy(policy)
    admin.user_add(fields["username"], fields["password"])
    admin.policy_set(access, user=fields["username"])
    return minio.Minio(address, fields["username"], fields["password"], region="us-east-1", http_client=trust)


def put(client, bucket):
    return client.put_object(bucket, "a", io.BytesIO(b"text"), 4)


def test_all_buckets_but_those_of_the_platform(host):
    host.server.client.make_bucket("probe")
    anywhere, writer = application(host.server, "all"), application(host.server, "write")
    for bucket in ("gold", "probes"):
        assert not anywhere.bucket_exists(bucket)
        anywhere.make_bucket(bucket)
        put(anywhere, bucket)
    anywhere.remove_object("probes", "a")
    anywhere.remove_bucket("probes")
    assert anywhere.get_object("gold", "a").data == b"text"
    assert [bucket.name for bucket in anywhere.list_buckets()] == ["gold", "plain", "shop"]
    assert [bucket.name for bucket in writer.list_buckets()] == ["shop"]
    version = put(writer, "shop").version_id
    for refused in (
        lambda: put(anywhere, "ledger"),
        lambda: list(anywhere.list_objects("ledger")),
        lambda: anywhere.remove_bucket("probe"),
        lambda: anywhere.remove_bucket("shop"),
        lambda: anywhere.make_bucket("manifest.json"),
        lambda: anywhere.remove_object("shop", "a", version),
        lambda: put(writer, "gold"),
        lambda: writer.make_bucket("silver"),
    ):
        with pytest.raises(minio.S3Error, match="AccessDenied"):
            refused()


def settings(client):
    found = [client.get_bucket_versioning(bucket).status for bucket in ("gold", "a.vault")]
    found += [client.get_bucket_policy("gold"), client.get_bucket_tags("gold"), client.get_bucket_lifecycle("gold")]
    return [*found, client.get_object_lock_config("a.vault")]


def test_a_recovery_creates_the_buckets_with_their_settings(host):
    client, tags = application(host.server, "all"), Tags.new_bucket_tags()
    for bucket in ("gold", "a.vault", "scratch"):
        client.make_bucket(bucket, object_lock=bucket == "a.vault")
        put(client, bucket)
    client.make_bucket("empty")
    tags["team"] = "data"
    client.set_bucket_tags("gold", tags)
    client.set_bucket_policy("gold", json.dumps({"Version": "2012-10-17", "Statement": [PUBLIC]}))
    rule = Rule(ENABLED, rule_filter=Filter(prefix="tmp/"), rule_id="old", expiration=Expiration(days=3))
    client.set_bucket_lifecycle("gold", LifecycleConfig([rule]))
    client.set_object_lock_config("a.vault", ObjectLockConfig(COMPLIANCE, 1, DAYS))
    wanted = settings(client)
    host.back_up()
    host.succeed("drill")
    host.recover()
    assert [host.server.read(bucket) for bucket in ("gold", "a.vault", "empty")] == [{"a": "text"}, {"a": "text"}, {}]
    assert settings(host.server.client) == wanted and not host.server.client.bucket_exists("scratch")


@pytest.mark.rare
def test_a_bucket_is_backed_up_until_it_is_deleted_and_comes_back_alone(host):
    server = host.server
    server.client.make_bucket("gold")
    host.back_up()
    server.client.make_bucket("by-hand")
    server.write("a", "kept", "gold")
    moment = host.back_up()
    server.client.remove_object("gold", "a")
    server.client.remove_bucket("gold")
    server.write("later", "stays")
    host.back_up()
    assert not (host.set / "gold").exists() and (host.set / "by-hand").exists()
    host.restore(f"--to={moment}", "--only=gold")
    assert (server.read("gold"), server.read()) == ({"a": "kept"}, {"later": "stays"})


@pytest.mark.parametrize(("access", "buckets"), [("all", ["gold", "new", "plain", "shop"]), pytest.param("write", ["new"], marks=pytest.mark.rare)])
def test_a_copy_has_the_buckets_that_the_application_may_use(host, access, buckets):
    host.server.client.make_bucket("gold")
    host.server.write("a", "text", "gold")
    host.back_up()
    some = types.SimpleNamespace
    with Scratch(host.folder / "key", name_of(host.folder)) as own:
        tiers = {"minio": host.server.config}
        place = some(own=own, outer="", password=own.password, home=host.folder / "copy", settings=some(tiers=tiers))
        source = Source(place, drilled={"minio": some(home=host.set)})
        way = serve_buckets(source, {"options": {"buckets": ["new"], "access": access}}).way
        client = minio.Minio(f"{way.address}:{way.port}", "restored", own.password, secure=False)
        assert [bucket.name for bucket in client.list_buckets()] == buckets
        if access == "all":
            assert client.get_object("gold", "a").data == b"text"


def test_a_backup_sees_changed_tags_and_late_changes_without_versions(host, tmp_path):
    server, home = host.server, tmp_path / "set"
    home.mkdir()

    def collect(ahead=60):
        manifest = backup.collect(server.config, server.ca_file, home, None, time.time() + ahead)
        with contextlib.closing(Index(home, "shop")) as index:
            return index.stored("a"), manifest.get("inexact")

    for bucket in ("shop", "plain", "ledger"):
        put(server.client, bucket)
    assert collect()[1] is None
    tags = Tags.new_object_tags()
    tags.update({"kind of": "a+b c", "empty": ""})
    server.client.set_object_tags("shop", "a", tags)
    tagged = collect()[0]
    assert json.loads(tagged.headers)["x-amz-tagging"] == "empty=&kind%20of=a%2Bb%20c"
    assert collect()[0] == tagged
    server.client.delete_object_tags("shop", "a")
    assert "x-amz-tagging" not in collect()[0].headers

    assert collect(ahead=-600)[1] == ["plain"]
    server.client.remove_object("plain", "a")
    assert [collect()[1], collect()[1]] == [["plain"], None]


def test_only_a_user_that_was_listed_goes_with_its_entry(host, run_module):  # noqa: F811
    server = host.server
    login = {"endpoints": server.config["members"], **server.login}
    login["ca_certificate"] = pathlib.Path(server.ca_file).read_text()

    def changes(**wanted):
        return [text.partition(":")[0] for text in run_module("minio_settings", **login, **wanted)["actions"]]

    users = [{"access_key": "reports", "secret_key": "key-of-reports", "policies": ["readwrite"]}]
    assert "track_user reports" in changes(users=users, tracked=["reports"])
    trust = urllib3.PoolManager(ca_certs=server.ca_file)
    put(minio.Minio(login["endpoints"][0], "reports", "key-of-reports", http_client=trust), "plain")
    assert changes(users=users, tracked=["reports"]) == changes() == []
    # The user `backup` has no mark.
    assert changes(tracked=[]) == ["remove_user reports"]
    assert changes(tracked=[]) == []
    assert "track_user reports" in changes(users=users, tracked=["reports"])
