# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import io
import typing as t
import uuid

import checks
import minio
import pytest
import urllib3

if t.TYPE_CHECKING:
    from testinfra.host import Host

testinfra_hosts = ["ansible://minio"]

Containers = dict[str, dict[str, t.Any]]
Value = t.Callable[[str], t.Any]


def test_member_keeps_the_rules_of_the_house(host: Host, value: Value, containers: Containers, secrets: dict[str, str]) -> None:
    checks.assert_member(host, value, "minio", containers, secrets)


def ca(value: Value) -> str:
    return f"{value('platform_root')}/minio/live/certs/CAs/ca.crt"


def test_listens_on_the_hosts_own_address_only(host: Host, value: Value) -> None:
    mine = {(address, port) for address, port in checks.listeners(host) if port in (9000, 9001)}
    # MinIO listens on the loopback address of its own accord. An edge on this host offers S3 on the virtual address.
    others = {("127.0.0.1", 9000), (value("platform_vip"), 9000)}
    assert mine - others == {(value("platform_address"), 9000), (value("platform_address"), 9001)}


def test_cluster_has_its_write_quorum_and_can_spare_a_node(host: Host, value: Value) -> None:
    paths = ["/minio/health/cluster", "/minio/health/cluster/read"]
    if len(value("minio_members")) > 1:
        paths.append("/minio/health/cluster?maintenance=true")
    for path in paths:
        assert checks.get(host, f"https://{value('platform_address')}:9000{path}", ca(value)).status == 200, path


def test_metrics_are_not_public(host: Host, value: Value) -> None:
    assert checks.get(host, f"https://{value('platform_address')}:9000/minio/v2/metrics/cluster", ca(value)).status == 403


def test_strangers_see_no_bucket(host: Host, value: Value) -> None:
    for path in ("/", "/gold/", "/bronze/"):
        assert checks.get(host, f"https://{value('platform_address')}:9000{path}", ca(value)).status == 403, path


def test_drives_belong_to_the_tiers_user(host: Host, value: Value) -> None:
    for drive in value("minio_drives"):
        folder = host.file(drive)
        assert (folder.uid, folder.mode & 0o007) == (value("minio_uid"), 0)


def connect(value: Value, access_key: str, secret_key: str) -> minio.Minio:
    """Asks the cluster from the controller, as the role itself does."""
    pool = urllib3.PoolManager(timeout=urllib3.Timeout(5), retries=False, ca_cert_data=value("platform_ca_certificate"))
    endpoint, region = value("minio_admin_endpoints")[0], value("minio_region")
    return minio.Minio(endpoint=endpoint, access_key=access_key, secret_key=secret_key, region=region, http_client=pool)


@pytest.fixture(scope="module")
def client(value: Value) -> minio.Minio:
    return connect(value, value("minio_root_user"), value("minio_root_password"))


def test_buckets_are_what_the_variables_say(value: Value, client: minio.Minio) -> None:
    for bucket in value("minio_buckets"):
        name = bucket["name"]
        assert client.bucket_exists(bucket_name=name), name
        assert (client.get_bucket_versioning(bucket_name=name).status == "Enabled") is bucket.get("versioning", True), name
        days = bucket.get("noncurrent_days", 0)
        if days:
            rules = client.get_bucket_lifecycle(bucket_name=name)
            found = [rule.noncurrent_version_expiration.noncurrent_days for rule in rules.rules if rule.noncurrent_version_expiration]
            assert found == [days], name


def locked(client: minio.Minio, bucket: str) -> bool:
    try:
        return bool(client.get_object_lock_config(bucket_name=bucket))
    except minio.S3Error as exc:
        assert exc.code == "ObjectLockConfigurationNotFoundError"
        return False


def user_of(value: Value, *policies: str) -> dict[str, t.Any]:
    """The user who has one of these policies."""
    users = [*value("minio_users"), *(account["user"] for account in value("__minio_apps"))]
    return next(user for user in users if user.get("state") != "absent" and user["policies"][0] in policies)


def skip_without(value: Value, group: str) -> None:
    if not value("groups").get(group):
        pytest.skip(f"the platform has no {group}")


def test_the_key_of_the_api_only_reads(value: Value) -> None:
    skip_without(value, "api")
    user = user_of(value, "api", "app_api")
    reader = connect(value, user["access_key"], user["secret_key"])
    assert reader.bucket_exists(bucket_name="gold")
    with pytest.raises(minio.S3Error, match="AccessDenied"):
        reader.put_object(bucket_name="gold", object_name="molecule", data=io.BytesIO(b"x"), length=1)


@pytest.mark.parametrize("bucket", ["bronze", "gold"])
def test_who_holds_the_key_of_a_worker_cannot_destroy_older_versions(value: Value, client: minio.Minio, bucket: str) -> None:
    skip_without(value, "worker")
    user = user_of(value, "pipeline", "app_worker")
    thief, folder = connect(value, user["access_key"], user["secret_key"]), f"molecule-{uuid.uuid4().hex}"
    name = f"{folder}/data"
    first = thief.put_object(bucket_name=bucket, object_name=name, data=io.BytesIO(b"first"), length=5).version_id
    thief.remove_object(bucket_name=bucket, object_name=name)
    attempts: list[tuple[str, str, dict[str, t.Any]]] = [
        ("DELETE", name, {"query_params": {"versionId": first}}),
        ("PUT", name, {"query_params": {"versionId": first}, "body": b"other"}),
    ]
    if locked(client, bucket):  # else it was made by an earlier release
        attempts.append(("DELETE", folder, {"headers": {"x-minio-force-delete": "true"}}))
    for method, path, options in attempts:
        with pytest.raises(minio.S3Error):
            thief._execute(method, bucket, path, **options)  # the library has no public way to ask for these
    assert client.get_object(bucket_name=bucket, object_name=name, version_id=first).data == b"first"
