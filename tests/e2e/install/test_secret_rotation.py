# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets from SOPS, and their rotation while an application writes to Redis and MongoDB."""

from __future__ import annotations

import contextlib
import json
import re
import shutil
import subprocess

import pymongo
import pytest
import redis

from harness import small_platform, user_project, visitors

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


ROTATED = ("redis_admin_password", "mongodb_admin_password", "platform_app_secret", "platform_ca_passphrase")
# The application opens its other stores only when a request asks for them.
UNUSED = {"NEO4J_URL": "bolt://127.0.0.1:1", "NEO4J_USER": "none", "NEO4J_PASSWORD": "none"}
UNUSED |= {"MINIO_ENDPOINT": "127.0.0.1:1", "MINIO_ACCESS_KEY": "none", "MINIO_SECRET_KEY": "none"}


def test_one_command_rotates_passwords_without_a_failed_request() -> None:
    assert shutil.which("sops"), "this test needs the program sops, 3.11 or newer"
    key = subprocess.run(["age-keygen"], capture_output=True, text=True, check=True).stdout
    vip = small_platform.address(102)
    with user_project.project("install-rotation", 3) as project:
        project.machine.environment["SOPS_AGE_KEY"] = key
        store = {"secret_store": "sops", "age_recipient": re.findall(r"age1\w+", key)[0]}
        project.init(project.addresses, "notes:1", port=8000, services=["mongodb", "redis"], vip=vip, **store)
        project.leave_out_stores()
        project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"]["web"]["env"].update(UNUSED, MONGODB_DATABASE="${mongodb.database}"))
        project.edit("group_vars/all/main.yml", lambda settings: settings.update(edge_virtual_router_id=52))
        project.play()

        def secrets() -> dict[str, str]:
            return dict(json.loads(project.machine.succeed("sops", "decrypt", "--output-type=json", "inventories/prod/group_vars/all/secrets.sops.yml")))

        before = secrets()
        with contextlib.ExitStack() as stack:
            seen = {
                name: stack.enter_context(visitors.traffic(lambda number, name=name: project.ask(vip, f"/notes/{name}/{number}", "POST"), rate=2))
                for name in ("mongodb", "redis")
            }
            run = project.play("playbooks/rotate_secrets.yml", "-e", f"rotate_secrets={','.join(ROTATED)}")
        for name, traffic in seen.items():
            traffic.assert_none_failed(f"writes to {name} during the rotation")
            assert set(map(str, traffic.answers)) <= set(json.loads(project.ask(vip, f"/notes/{name}")[1]))

        after, address, trust = secrets(), project.addresses[0], str(project.ca_file())
        assert {name for name in {*before, *after} if before.get(name) != after.get(name)} == {*ROTATED, "platform_logins"}
        assert not any(values[name] in run.text for values in (before, after) for name in ROTATED)

        def accepted(values: dict[str, str]) -> list[str]:
            found = []
            login = {"username": "admin", "password": values["mongodb_admin_password"]}
            with contextlib.suppress(pymongo.errors.OperationFailure), pymongo.MongoClient(address, tls=True, tlsCAFile=trust, **login) as client:
                found += ["mongodb"] * bool(client.list_database_names())
            login["password"] = values["redis_admin_password"]
            with contextlib.suppress(redis.AuthenticationError), redis.Redis(address, ssl=True, ssl_ca_certs=trust, **login) as cache:
                found += ["redis"] * bool(cache.ping())
            return found

        assert (accepted(before), accepted(after)) == ([], ["mongodb", "redis"])
        assert project.play("playbooks/drift.yml").changed() == {}
