# SPDX-License-Identifier: GPL-3.0-or-later
"""Two servers docker-registry on the loopback: their copies, the hosts' choice, and the controller's redirect."""

import dataclasses
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import typing as t

import image_registry
import ports
import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from authority import Authority
from edge_servers import wait_for
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.filter._htpasswd_entry import htpasswd_entry
from ansible_collections.novacorrente.platform.plugins.module_utils._base import tunnel
from ansible_collections.novacorrente.platform.plugins.module_utils._host.registry import RegistryImages
from ansible_collections.novacorrente.platform.plugins.module_utils._images import layouts, standby
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.transfer import Pushing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import tunnel_routes
from ansible_collections.novacorrente.platform.programs.commands import registry_copy
from ansible_collections.novacorrente.platform.programs.registry import copying, routing
from ansible_collections.novacorrente.platform.programs.registry.servers import Server

pytestmark = pytest.mark.servers
ADDRESSES, LOGIN = ["127.0.0.2", "127.0.0.3"], ("ana", "right")


@dataclasses.dataclass
class Pair:
    home: pathlib.Path
    servers: list[Server]
    processes: list[subprocess.Popen[bytes]]

    def layout(self, text: str) -> layouts.Stored:
        """An image for two architectures."""
        folder, listed = self.home / "layouts" / text, []
        for name in ("amd64", "arm64"):
            image_registry.write_layout(folder, text + name)
            platform = {"os": "linux", "architecture": name}
            listed.append({**layouts.Stored(f"oci:{folder}").manifests[0], "platform": platform})
        kind = {"mediaType": f"{layouts.OCI}.index.v1+json"}
        index = layouts.add_blob(folder, [json.dumps({"schemaVersion": 2, **kind, "manifests": listed}).encode()])
        layouts.write_index(folder, {**kind, **index})
        return layouts.Stored(f"oci:{folder}")

    def push(self, position: int, text: str, name: str = "web") -> str:
        stored = self.layout(text)
        self.servers[position].repository(name).push(stored, ["1"])
        return stored.digest

    def copy_into(self, position: int, password: str = LOGIN[1]) -> int:
        settings = {"registry": str(self.servers[0]), "addresses": ADDRESSES, "position": position}
        settings.update(directory=str(self.home), username=LOGIN[0], password=password)
        return registry_copy.run(registry_copy.copies_of(settings, self.servers[0].trust))

    def tagged(self, name: str = "web") -> list[str]:
        return [server.digest_of(name, "1") for server in self.servers]

    def stop(self, position: int) -> None:
        self.processes[position].kill()
        self.processes[position].wait()


@pytest.fixture
def pair(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> t.Iterator[Pair]:
    if not shutil.which("docker-registry"):
        pytest.skip("needs the program docker-registry")
    monkeypatch.setattr(registry_copy, "RETRY_SECONDS", 0)
    monkeypatch.setattr(standby, "REMOVED", str(tmp_path / "removed"))
    monkeypatch.setattr(copying, "SPARE_BYTES", 0)
    authority, port = Authority(tmp_path), ports.free_ports(1)[0]
    trust = ssl.create_default_context(cafile=authority.file)
    made = Pair(tmp_path, [Server(address, port, trust, LOGIN) for address in ADDRESSES], [])
    try:
        for server in made.servers:
            leaf = authority.leaf(server.address, ADDRESSES[0])
            config = {
                "version": 0.1,
                "storage": {"filesystem": {"rootdirectory": f"{tmp_path}/{server.address}"}},
                "auth": {"htpasswd": {"realm": "test", "path": f"{tmp_path}/htpasswd"}},
                "http": {"addr": str(server), "tls": {"certificate": str(leaf.certificate), "key": str(leaf.key)}},
            }
            write_files(tmp_path, {"config.yml": config, "htpasswd": htpasswd_entry(LOGIN[1], LOGIN[0], 4)})
            words = ["docker-registry", "serve", f"{tmp_path}/config.yml"]
            made.processes.append(subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            wait_for("the registry listens", server.is_on)
        yield made
    finally:
        for position in range(len(made.processes)):
            made.stop(position)


def test_each_registry_gets_what_it_lacks_once(pair: Pair, capsys: pytest.CaptureFixture[str]) -> None:
    assert pair.copy_into(1) == 0
    web, shop = pair.push(0, "a"), pair.push(1, "b", "team/shop")
    assert (pair.copy_into(1), pair.copy_into(0)) == (0, 0)
    assert (pair.tagged(), pair.tagged("team/shop")) == ([web, web], [shop, shop])
    assert all(pair.servers[1].repository("web").read("blobs", blob) for blob in pair.layout("a").blobs)
    capsys.readouterr()
    assert (pair.copy_into(1), pair.copy_into(0), capsys.readouterr().out) == (0, 0, "")


@pytest.mark.parametrize("order", [(0, 1), (1, 0)])
def test_a_tag_follows_the_latest_push_whichever_registry_copies_first(pair: Pair, order: tuple[int, int]) -> None:
    # The last one moves the tag back.
    for position, text in [(0, "a"), (0, "b"), (1, "pushed while the first was off"), (0, "a")]:
        digest = pair.push(position, text)
        assert [pair.copy_into(each) for each in order] == [0, 0]
        assert pair.tagged() == [digest, digest]


def test_an_image_that_the_cleanup_has_removed_is_not_brought_back(pair: Pair) -> None:
    digest = pair.push(0, "a")
    pathlib.Path(standby.REMOVED).write_text(f"web@{digest}", encoding="ascii")
    assert (pair.copy_into(1), pair.tagged()) == (0, [digest, ""])


def test_a_damaged_image_fails_the_copy_and_the_others_arrive(pair: Pair, capsys: pytest.CaptureFixture[str]) -> None:
    damaged, whole = pair.push(0, "a", "damaged"), pair.push(0, "b")
    shutil.rmtree(pair.home / ADDRESSES[0] / "docker/registry/v2/repositories/damaged/_layers/sha256")
    assert (pair.copy_into(1), pair.tagged("damaged"), pair.tagged()) == (1, [damaged, ""], [whole, whole])
    assert "damaged:1 cannot be copied" in capsys.readouterr().err


def test_a_full_disk_and_a_wrong_password_fail_but_a_peer_that_is_off_does_not(
    pair: Pair, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    pair.push(0, "a")
    assert pair.copy_into(1, "wrong") == 1 and "refuses the user ana" in capsys.readouterr().err
    monkeypatch.setattr(copying, "SPARE_BYTES", 2**60)
    monkeypatch.setattr(copying, "SPARE_SHARE", 1)
    assert pair.copy_into(1) == 1 and "Free some space" in capsys.readouterr().err
    pair.stop(0)
    assert pair.copy_into(1) == 0


def test_a_host_pulls_from_the_first_registry_that_has_the_image(pair: Pair) -> None:
    first, second = pair.servers
    both, only_standby, absent = pair.push(0, "a"), pair.push(1, "b"), "sha256:" + "0" * 64
    pair.push(1, "a")
    references = [f"{first}/web@{digest}" for digest in (both, only_standby, absent)]
    assert [routing.chosen(pair.servers, each) for each in references] == [first, second, first]
    pair.stop(0)
    assert [routing.chosen(pair.servers, each) for each in references] == [second, second, second]


def routes_without_first(registry: str, folder: pathlib.Path, patch: pytest.MonkeyPatch, uses_ssh: bool) -> str:
    for module in (hosts_off, tunnel_routes):
        patch.setattr(module, "run_directory", lambda: str(folder))
    hosts_off.note(["a"])
    hostvars = {"a": {"ansible_host": ADDRESSES[0]}, "b": {"ansible_host": ADDRESSES[1]}}
    variables = {"groups": dict.fromkeys(["all", "registry", "ops"], ["a", "b"]), "hostvars": hostvars}
    given = {**variables, "platform_registry": registry, "platform_ssh_tunnel": uses_ssh, "platform_vip": "127.0.0.9"}
    patch.setenv("ANSIBLE_SSH_CONTROL_PATH_DIR", str(folder))
    return tunnel_routes.routes_file(Inventory(given, Templar(loader=DataLoader(), variables=given)), {})


def test_the_controller_pushes_to_the_standby_and_resolves_tags_there(
    pair: Pair,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    pair.stop(0)
    first, stored = str(pair.servers[0]), pair.layout("a")
    file = routes_without_first(first, pair.home, monkeypatch, uses_ssh=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(pair.home))
    monkeypatch.setenv(tunnel.VARIABLE, file)
    listed = [{"name": "web", "tag": "1", "digest": stored.digest, "source": f"oci:{stored.directory}"}]
    other = pair.layout("b")
    archive = shutil.make_archive(f"{pair.home}/other", "tar", other.directory)
    listed.append({"name": "by-skopeo", "tag": "1", "digest": other.digest, "source": f"oci-archive:{archive}"})
    params = {"registry": first, "username": LOGIN[0], "password": LOGIN[1], "images": listed, "in_use": []}
    params.update(ca_certificate=(pair.home / "ca.crt").read_text(), timeout=5, copy_timeout=60)
    params.update(skopeo="skopeo", source_authfile=None)
    pushed = RegistryImages(Pushing(params, print)).run()["pushed"]
    assert pushed == [f"{first}/web@{stored.digest}", f"{first}/by-skopeo@{other.digest}"]
    access = image.Access(first, f"{pair.home}/ca.crt", {first: LOGIN}, {}, file)
    assert image.inspect(image.image_of(f"{first}/web:1"), access).reference == f"{first}/web:1@{stored.digest}"


def test_the_tunnel_uses_no_host_that_is_off(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    file = routes_without_first(f"{ADDRESSES[0]}:5000", tmp_path, monkeypatch, uses_ssh=True)
    routes = tunnel.tunnel_of(file, os.getpid())
    assert [host.name for host in routes.routes["127.0.0.9"]] == ["b"]
    with pytest.raises(OSError, match="the host of 127.0.0.2 is off"):
        routes.host_for(ADDRESSES[0])
    assert tunnel.reachable(f"{ADDRESSES[0]}:5000", file) == f"127.0.0.1:{routes.ports[ADDRESSES[1], 5000]}"
