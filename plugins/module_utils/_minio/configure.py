# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the changes that settings.py plans."""

from __future__ import annotations

import dataclasses
import enum
import hashlib
import hmac
import json
import ssl
import time
import traceback
import typing as t

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ansible_collections.novacorrente.platform.plugins.module_utils._base.steps import SettingsError, Step, diff
from ansible_collections.novacorrente.platform.plugins.module_utils._minio.settings import (
    CREATE_BUCKET,
    REMOVE_POLICY,
    REMOVE_USER,
    RULE_ID,
    SET_LIFECYCLE,
    SET_LOCK,
    SET_POLICY,
    SET_REPLICATION,
    SET_USER,
    SET_USER_POLICIES,
    SET_VERSIONING,
    TRACK_USER,
    TRACKED,
    Bucket,
    Lifecycle,
    Replica,
    Seen,
    User,
    Wanted,
    WantedUser,
    steps,
)

try:
    import urllib3
    from minio import Minio, replicationconfig
    from minio.commonconfig import COMPLIANCE, ENABLED, Filter
    from minio.credentials.providers import StaticProvider
    from minio.crypto import encrypt
    from minio.error import MinioAdminException, MinioException, S3Error
    from minio.lifecycleconfig import Expiration, LifecycleConfig, NoncurrentVersionExpiration, Rule
    from minio.minioadmin import MinioAdmin
    from minio.objectlockconfig import DAYS, YEARS, ObjectLockConfig
    from minio.versioningconfig import VersioningConfig

    from . import pools

    MINIO_ERROR: str | None = None
except ImportError:
    MINIO_ERROR = traceback.format_exc()

CONNECT_TIMEOUT = 3
READ_TIMEOUT = 20
POLL = 1.0
# What the server says where a key is unknown, disabled or wrong. Any other refusal means that the signature was right.
WRONG_KEY = ("InvalidAccessKeyId", "SignatureDoesNotMatch", "XMinioInvalidIAMCredentials")


class Targets(enum.Enum):
    """Administrative requests about other deployments, for which the library has no methods."""

    SET = "set-remote-target"
    LIST = "list-remote-targets"
    REMOVE = "remove-remote-target"


class MinioSettings:
    """Reads the cluster's settings, compares, and changes the difference."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.endpoints: list[str] = module.params["endpoints"]
        self.region: str = module.params["region"]
        self.access_key: str = module.params["access_key"]
        self.secret_key: str = module.params["secret_key"]
        self.secrets = {user["access_key"]: user["secret_key"] for user in module.params["users"]}
        self.replication: dict[str, t.Any] = module.params["replication"] or {}
        try:
            context = ssl.create_default_context(cadata=module.params["ca_certificate"] or None)
        except ssl.SSLError as exc:
            raise SettingsError(f"ca_certificate: not a certificate in PEM form: {exc}") from exc
        self.http = pools.manager(
            ssl_context=context,
            timeout=urllib3.Timeout(connect=CONNECT_TIMEOUT, read=READ_TIMEOUT),
            retries=urllib3.Retry(total=3, backoff_factor=0.3, status_forcelist=[500, 502, 503, 504], raise_on_status=False),
        )

    def run(self) -> dict[str, t.Any]:
        self.check_users()
        self.check_replication()
        wanted = self.wanted()
        endpoint = self.ready_endpoint()
        self.admin = MinioAdmin(endpoint=endpoint, credentials=StaticProvider(self.access_key, self.secret_key), region=self.region, http_client=self.http)
        self.s3 = self.client(endpoint, self.access_key, self.secret_key)
        self.endpoint = endpoint
        wanted = dataclasses.replace(wanted, users=[*wanted.users, *self.unlisted()])
        seen = self.seen(wanted)
        for name, bucket in wanted.buckets.items():
            if bucket.locked_days and name in seen.buckets and seen.buckets[name].locked_days is None:
                self.module.warn(f"Bucket {name} was made without object lock, so its versions can be removed. MinIO locks new buckets only.")
        changes = steps(wanted, seen)
        if not self.module.check_mode:
            for step in changes:
                self.apply(step, wanted)
        return {"changed": bool(changes), "endpoint": endpoint, "actions": [str(step) for step in changes], "diff": diff(changes)}

    def check_users(self) -> None:
        for user in self.module.params["users"]:
            secret = user["secret_key"] or ""
            if user["state"] == "present" and not 8 <= len(secret) <= 40:
                raise SettingsError(
                    f"users: the secret key of {user['access_key']!r} has {len(secret)} characters; MinIO accepts 8 to 40."
                    if secret
                    else f"users: {user['access_key']!r} is to be present and has no secret_key."
                )

    def check_replication(self) -> None:
        versioned = {bucket["name"] for bucket in self.module.params["buckets"] if bucket["versioning"]}
        unfit = sorted(set(self.replication.get("buckets", [])) - versioned)
        if unfit:
            raise SettingsError(f"replication: {', '.join(unfit)}: only buckets that are in `buckets` and have versioning can be replicated.")

    def wanted(self) -> Wanted:
        return Wanted(
            buckets={
                item["name"]: Bucket(
                    versioning="enabled" if item["versioning"] else "off",
                    lifecycle=Lifecycle(
                        expire_days=item["expire_days"] or None,
                        noncurrent_days=item["noncurrent_days"] or None,
                        # MinIO takes one kind of Expiration in a rule; days remove the markers as well.
                        delete_markers=bool(item["noncurrent_days"]) and not item["expire_days"],
                    ),
                    locked_days=item["locked_days"],
                    replica=self.wanted_replica(item["name"]),
                )
                for item in self.module.params["buckets"]
            },
            policies={
                item["name"]: {"Version": "2012-10-17", "Statement": item["statements"]} if item["state"] == "present" else None
                for item in self.module.params["policies"]
            },
            users=[self.wanted_user(item) for item in self.module.params["users"]],
        )

    def wanted_user(self, item: dict[str, t.Any]) -> WantedUser:
        policies = frozenset(item["policies"]) if item["state"] == "present" else None
        return WantedUser(item["access_key"], policies, item["access_key"] in (self.module.params["tracked"] or ()))

    def unlisted(self) -> list[WantedUser]:
        """Returns the marked users that are no longer listed, as absent ones."""
        users = {} if self.module.params["tracked"] is None else json.loads(self.admin.user_list())
        return [WantedUser(name, None) for name in users if is_tracked(users[name]) and name not in self.secrets]

    def wanted_replica(self, bucket: str) -> Replica | None:
        if bucket not in self.replication.get("buckets", []):
            return None
        # Of no use to anybody without the administrator's secret key.
        secret = hmac.new(self.secret_key.encode(), self.replication["secret_key"].encode(), hashlib.sha256).hexdigest()[:16]
        return Replica(target_name(self.replication["endpoint"], self.replication["access_key"]), secret)

    def client(self, endpoint: str, access_key: str, secret_key: str) -> Minio:
        return Minio(endpoint=endpoint, access_key=access_key, secret_key=secret_key, secure=True, region=self.region, http_client=self.http)

    def ready_endpoint(self) -> str:
        """The first node that sees a cluster with write quorum, waiting for one as long as it was said."""
        deadline = time.monotonic() + self.module.params["wait_timeout"]
        while True:
            states = []
            for endpoint in self.endpoints:
                try:
                    answer = self.http.request("GET", f"https://{endpoint}/minio/health/cluster", retries=False)
                except urllib3.exceptions.ConnectTimeoutError:
                    states.append(f"{endpoint}: no connection within {CONNECT_TIMEOUT} s, is the port open to this controller?")
                    continue
                except urllib3.exceptions.HTTPError as exc:
                    states.append(f"{endpoint}: {type(exc).__name__}: {exc}")
                    continue
                if answer.status == 200 and not answer.headers.get("x-minio-server-status"):
                    return endpoint
                states.append(f"{endpoint}: answers {answer.status} {answer.headers.get('x-minio-server-status', '')}".rstrip())
            if time.monotonic() >= deadline:
                raise SettingsError(f"No node reports a healthy cluster within {self.module.params['wait_timeout']} s: {'; '.join(states)}")
            time.sleep(POLL)

    # Reading

    def seen(self, wanted: Wanted) -> Seen:
        there = {bucket.name for bucket in self.s3.list_buckets()}
        users = json.loads(self.admin.user_list()) if wanted.users else {}
        return Seen(
            buckets={name: self.bucket(name, bucket.replica) for name, bucket in wanted.buckets.items() if name in there},
            policies=json.loads(self.admin.policy_list()) if wanted.policies else {},
            users={user.access_key: self.user(user, users[user.access_key]) for user in wanted.users if user.access_key in users},
        )

    def bucket(self, name: str, replica: Replica | None) -> Bucket:
        status = str(self.s3.get_bucket_versioning(name).status or "off").lower()
        config = self.s3.get_bucket_lifecycle(name)
        lifecycle = lifecycle_of(config.rules if config else [])
        return Bucket(versioning=status, lifecycle=lifecycle, locked_days=self.locked_days(name), replica=self.replica(name, replica))

    def replica(self, bucket: str, wanted: Replica | None) -> Replica | None:
        """Where our rule copies the bucket to; what is wanted where others have rules, as they are not to be changed."""
        config = self.s3.get_bucket_replication(bucket)
        rules = config.rules if config else []
        if any(not is_ours(rule) for rule in rules):
            if wanted:
                self.module.warn(f"Bucket {bucket} has a replication that is not of this module's making. It is left as it is.")
            return wanted
        return replica_of(rules, self.targets("GET", Targets.LIST, bucket, type="replication") or []) if rules else None

    def targets(self, method: str, command: t.Any, bucket: str, body: bytes | None = None, **query: str) -> t.Any:
        """An administrative request about other deployments. The library's public methods know none, so that its private one signs it."""
        answer = self.admin._url_open(method=method, command=command, query_params={"bucket": bucket, **query}, body=body)
        return json.loads(answer.data or "null")

    def locked_days(self, name: str) -> int | None:
        try:
            config = self.s3.get_object_lock_config(name)
        except S3Error as exc:
            if exc.code != "ObjectLockConfigurationNotFoundError":
                raise
            return None
        return (config.duration or 0) * (365 if config.duration_unit == YEARS else 1)

    def user(self, wanted: WantedUser, account: dict[str, t.Any]) -> User:
        enabled = account.get("status") == "enabled"
        policies = frozenset(filter(None, (account.get("policyName") or "").split(",")))
        valid = enabled and wanted.policies is not None and self.opens(wanted.access_key, self.secrets[wanted.access_key])
        return User(enabled=enabled, policies=policies, secret_valid=valid, tracked=is_tracked(account))

    def opens(self, access_key: str, secret_key: str) -> bool:
        """Whether the server takes a request that is signed with the key, allowed or not."""
        try:
            self.client(self.endpoint, access_key, secret_key).list_buckets()
        except S3Error as exc:
            return exc.code not in WRONG_KEY
        return True

    # Changing

    def apply(self, step: Step, wanted: Wanted) -> None:
        if step.action == CREATE_BUCKET:
            self.s3.make_bucket(step.name, object_lock=bool(wanted.buckets[step.name].locked_days))
        elif step.action == SET_VERSIONING:
            self.s3.set_bucket_versioning(step.name, VersioningConfig("Enabled" if step.after == "enabled" else "Suspended"))
        elif step.action == SET_LIFECYCLE:
            self.set_lifecycle(step.name, wanted.buckets[step.name].lifecycle)
        elif step.action == SET_LOCK:
            days = wanted.buckets[step.name].locked_days
            self.s3.set_object_lock_config(step.name, ObjectLockConfig(COMPLIANCE, days, DAYS) if days else ObjectLockConfig(None, None, None))
        elif step.action == SET_REPLICATION:
            self.set_replication(step.name, wanted.buckets[step.name].replica)
        elif step.action == SET_POLICY:
            self.admin.policy_add(step.name, policy=dict(wanted.policies[step.name] or {}))
        elif step.action == REMOVE_POLICY:
            self.admin.policy_remove(step.name)
        elif step.action == SET_USER:
            self.admin.user_add(step.name, self.secrets[step.name])
        elif step.action == SET_USER_POLICIES:
            self.set_user_policies(next(user for user in wanted.users if user.access_key == step.name))
        elif step.action == TRACK_USER:
            self.admin.group_add(TRACKED, [step.name])  # type: ignore[arg-type]
        elif step.action == REMOVE_USER:
            self.admin.user_remove(step.name)
        else:
            raise AssertionError(f"unknown step {step.action}")

    def set_lifecycle(self, bucket: str, lifecycle: Lifecycle) -> None:
        rules = rules_of(lifecycle)
        if rules:
            self.s3.set_bucket_lifecycle(bucket, LifecycleConfig(rules))
        else:
            self.s3.delete_bucket_lifecycle(bucket)

    def set_replication(self, bucket: str, replica: Replica | None) -> None:
        if replica is None:
            self.s3.delete_bucket_replication(bucket)  # and with it what the cluster knows of the other deployment
            return
        config = self.s3.get_bucket_replication(bucket)
        former = {rule.destination.bucket_arn for rule in config.rules if rule.destination} if config else set()
        there = {target["arn"]: target["endpoint"] for target in self.targets("GET", Targets.LIST, bucket, type="replication") or []}
        used = self.set_target(bucket, there)
        try:
            self.s3.set_bucket_replication(bucket, replicationconfig.ReplicationConfig("", [replication_rule(used, replica.secret)]))
        except S3Error as exc:
            if exc.code != "ReplicationDestinationMissingLockError":
                raise
            # As where this deployment was lost and is recreated. That must not keep the other settings from being made.
            self.module.warn(f"Bucket {bucket} is not replicated: it has an object lock, and the one at {self.replication['endpoint']} was made without.")
            return
        for arn in (former & set(there)) - {used}:
            self.targets("DELETE", Targets.REMOVE, bucket, arn=arn)

    def set_target(self, bucket: str, targets: t.Mapping[str, str]) -> str:
        """Tell the cluster of the other deployment; the answer is its name there. The cluster tries the login."""
        endpoint = self.replication["endpoint"]
        login = {"accessKey": self.replication["access_key"], "secretKey": self.replication["secret_key"]}
        target = {"endpoint": endpoint, "secure": True, "targetbucket": bucket, "credentials": login, "type": "replication"}
        # One that is there already keeps its old login unless it is said that this is to change.
        there = next((arn for arn, known in targets.items() if known == endpoint), "")
        change = {"update": "true", "creds": "true"} if there else {}
        body = encrypt(json.dumps({**target, "arn": there}).encode(), self.secret_key)
        try:
            return str(self.targets("PUT", Targets.SET, bucket, body, **change))
        except MinioAdminException as exc:
            raise SettingsError(f"Bucket {bucket} cannot be replicated to {endpoint}: {exc}") from exc

    def set_user_policies(self, user: WantedUser) -> None:
        names = sorted(user.policies or ())
        if names:
            self.admin.policy_set(",".join(names), user=user.access_key)
        else:
            account = json.loads(self.admin.user_list())[user.access_key]
            self.admin.detach_policy((account.get("policyName") or "").split(","), user=user.access_key)


def is_tracked(account: t.Mapping[str, t.Any]) -> bool:
    return TRACKED in (account.get("memberOf") or ())


def target_name(endpoint: str, access_key: str) -> str:
    return f"{endpoint} as {access_key}"


def is_ours(rule: replicationconfig.Rule) -> bool:
    return (rule.rule_id or "").startswith(f"{RULE_ID}-")


def replication_rule(arn: str, secret: str) -> replicationconfig.Rule:
    """All versions, those that are there already, and delete markers. Its name tells which secret key was given with it."""
    return replicationconfig.Rule(
        ENABLED,
        rule_id=f"{RULE_ID}-{secret}",
        rule_filter=Filter(prefix=""),
        priority=1,
        destination=replicationconfig.Destination(arn),
        delete_marker_replication=replicationconfig.DeleteMarkerReplication(ENABLED),
        existing_object_replication=replicationconfig.ExistingObjectReplication(ENABLED),
    )


def replica_of(rules: t.Sequence[replicationconfig.Rule], targets: t.Sequence[dict[str, t.Any]]) -> Replica:
    """What our rule comes to. One that somebody has changed leads nowhere, and is set again."""
    names = {target["arn"]: target_name(target["endpoint"], target["credentials"]["accessKey"]) for target in targets}
    rule = rules[0]
    arn = rule.destination.bucket_arn if rule.destination else ""
    secret = (rule.rule_id or "").partition("-")[2]
    if len(rules) == 1 and arn in names and dataclasses.replace(rule, source_selection_criteria=None) == replication_rule(arn, secret):
        return Replica(names[arn], secret)
    return Replica("a changed rule", "")


def lifecycle_of(rules: t.Sequence[Rule]) -> Lifecycle:
    """What the rules of a bucket come to. Rules that are not of our making are counted only."""
    ours = [rule for rule in rules if rule.rule_id == RULE_ID and rule.status == "Enabled"]
    rule = ours[0] if len(ours) == 1 else None
    known = rule is not None and not (rule.transition or rule.noncurrent_version_transition or (rule.rule_filter and rule.rule_filter.prefix))
    if rule is None or not known:
        return Lifecycle(foreign=len(rules))
    return Lifecycle(
        expire_days=rule.expiration.days if rule.expiration else None,
        noncurrent_days=rule.noncurrent_version_expiration.noncurrent_days if rule.noncurrent_version_expiration else None,
        delete_markers=bool(rule.expiration and rule.expiration.expired_object_delete_marker),
        foreign=len(rules) - 1,
    )


def rules_of(lifecycle: Lifecycle) -> list[Rule]:
    """The rule that makes a bucket's lifecycle, none where nothing ever expires."""
    expiration = None
    if lifecycle.expire_days:
        expiration = Expiration(days=lifecycle.expire_days)
    elif lifecycle.delete_markers:
        expiration = Expiration(expired_object_delete_marker=True)
    noncurrent = NoncurrentVersionExpiration(noncurrent_days=lifecycle.noncurrent_days) if lifecycle.noncurrent_days else None
    if expiration is None and noncurrent is None:
        return []
    return [Rule("Enabled", rule_filter=Filter(prefix=""), rule_id=RULE_ID, expiration=expiration, noncurrent_version_expiration=noncurrent)]


def configure(module: AnsibleModule) -> t.NoReturn:
    if MINIO_ERROR:
        module.fail_json(msg=missing_required_lib("minio"), exception=MINIO_ERROR)
    try:
        result = MinioSettings(module).run()
    except SettingsError as exc:
        module.fail_json(msg=str(exc))
    except S3Error as exc:
        if exc.code in WRONG_KEY:
            module.fail_json(msg=f"MinIO does not accept the administrator's access_key and secret_key ({exc.code}).")
        module.fail_json(msg=f"MinIO refused the request ({exc.code}): {exc.message}. Resource: {exc.resource}")
    except MinioAdminException as exc:
        module.fail_json(msg=f"MinIO refused an administrative request: {exc}")
    except (MinioException, urllib3.exceptions.HTTPError) as exc:
        module.fail_json(msg=f"MinIO did not answer as expected: {exc}")
    module.exit_json(**result)
