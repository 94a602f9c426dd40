# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of registries, against the server docker-registry. skopeo reads what it has pushed."""

import json
import os
import shutil
import socket
import subprocess

import image_registry
import ports
import pytest
from authority import Authority
from edge_servers import wait_for
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.filter._htpasswd_entry import htpasswd_entry
from ansible_collections.novacorrente.platform.plugins.module_utils._images import client, layouts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, images_fetch


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    for name in ("HOME", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_RUNTIME_DIR", "DOCKER_CONFIG"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setattr(client, "PAUSES", (0,))


def test_a_known_image_costs_no_download_and_a_pinned_one_no_request(tmp_path):
    tags, access = {"library/web:1": "first"}, image.Access()
    with image_registry.docker_hub(tmp_path, tags) as requests:
        first = image.inspect(image.image_of("web:1"), access)
        requests.clear()
        assert image.inspect(image.image_of("web:1"), access) == first and first.command == ["serve"]
        assert requests == ["HEAD /v2/library/web/manifests/1"]
        tags["library/web:1"] = "second"
        assert image.inspect(image.image_of("web:1"), access).reference != first.reference
    assert image.inspect(image.image_of(first.reference), access) == first
    with pytest.raises(image.ImageError, match="does not answer"):
        image.inspect(image.image_of("web:1"), access)


def test_the_lock_file_gets_a_servers_version_only_with_its_image(tmp_path):
    tags = {"library/mongo:8.0": "MONGO_VERSION=8.0.37", "library/redis:8": "REDIS_VERSION=8.2.1"}
    image_registry.write_layout(tmp_path / "graph", "NEO4J_TARBALL=neo4j-community-2026.05.0-unix.tar.gz")
    sources = {"mongodb": "mongo:8.0", "redis": "redis:8", "neo4j": "oci:graph:image"}
    file, destination = tmp_path / images.LOCK_FILE, images.Destination("192.0.2.1:5000", "", "amd64")

    def versions(*update):
        images_fetch.lock(str(tmp_path), str(tmp_path), sources, destination, image.Access(), update)
        return [entry.get("version") for entry in images.locked_in(file.read_text(), "")[0].values()]

    with image_registry.docker_hub(tmp_path, tags):
        assert versions() == versions() == ["8.0.37", None, "2026.05.0"]
        # In an earlier release's file, the version of Neo4j would change its settings, and restart it.
        file.write_text("".join(line for line in file.read_text().splitlines(True) if " version: " not in line))
        assert versions() == [None, None, None]
        assert versions("mongodb") == ["8.0.37", None, None]


@pytest.fixture
def registry(tmp_path):
    if not shutil.which("docker-registry"):
        pytest.skip("needs the program docker-registry")
    port, leaf = ports.free_ports(1)[0], Authority(tmp_path).leaf("127.0.0.1")
    config = {
        "version": 0.1,
        "storage": {"inmemory": {}},
        "auth": {"htpasswd": {"realm": "test", "path": f"{tmp_path}/htpasswd"}},
        "http": {"addr": f"127.0.0.1:{port}", "tls": {"certificate": str(leaf.certificate), "key": str(leaf.key)}},
    }
    write_files(tmp_path, {"config.yml": config, "htpasswd": htpasswd_entry("right", "ana", 4)})
    write_files(tmp_path, {f".config/containers/certs.d/127.0.0.1:{port}/ca.crt": (tmp_path / "ca.crt").read_text()})
    with subprocess.Popen(["docker-registry", "serve", tmp_path / "config.yml"], stderr=subprocess.DEVNULL) as server:
        try:
            wait_for("the registry listens", lambda: socket.create_connection(("127.0.0.1", port)).close() is None)
            yield f"127.0.0.1:{port}"
        finally:
            server.terminate()


def write_index(layout):
    """An image for two architectures. Returns its digest."""
    listed = []
    for name in ("amd64", "arm64"):
        image_registry.write_layout(layout, os.urandom(1 << 20).hex())
        listed.append(
            {**layouts.Stored(f"oci:{layout}").manifests[0], "platform": {"os": "linux", "architecture": name}},
        )
    kind = {"mediaType": f"{layouts.OCI}.index.v1+json"}
    index = layouts.add_blob(layout, [json.dumps({"schemaVersion": 2, **kind, "manifests": listed}).encode()])
    layouts.write_index(layout, {**kind, **index})
    return index["digest"]


@pytest.mark.servers
def test_a_push_with_the_login_of_docker_desktop_keeps_the_digest(tmp_path, registry, monkeypatch):
    digest, source = write_index(tmp_path / "built"), images_fetch.Source("web", "oci:built", tag="1")
    given = source, f"{tmp_path}/store", str(tmp_path), images.Destination(push_to=f"{registry}/team"), image.Access()
    with pytest.raises(image.ImageError, match=r"refuses the user \(anonymous\)"):
        images_fetch.store_local(*given)
    helper = """#!/bin/sh\necho '{"Username": "ana", "Secret": "right"}'\n"""
    write_files(tmp_path, {"config.json": {"credsStore": "desktop"}, "bin/docker-credential-desktop": helper})
    monkeypatch.setenv("PATH", f"{tmp_path}/bin", prepend=":")
    assert images_fetch.store_local(*given) == digest
    found = image.inspect(image.image_of(f"{registry}/team/web:1"), image.Access())
    assert found.reference.endswith(digest) and found.architectures == ["amd64", "arm64"]
    options = "--all", "--preserve-digests", "--src-creds=ana:right"
    subprocess.run(["skopeo", "copy", *options, f"docker://{registry}/team/web:1", f"oci:{tmp_path}/back"], check=True)
    assert layouts.Stored(f"oci:{tmp_path}/back").digest == digest
