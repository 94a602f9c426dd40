# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate and the rescan as playbooks, with real skopeo, Syft, OSV-Scanner, cosign, registry and Alertmanager, on invented images and advisories."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import socket
import subprocess
import time
import urllib.request

import advisories
import ports
import pytest
from authority import Authority
from edge_servers import wait_for
from people import started
from plays import HERE, own_sequence, run_playbook, sequence, write_files

from ansible_collections.novacorrente.platform.plugins.filter._htpasswd_entry import htpasswd_entry

PROGRAMS = ("skopeo", "syft", "osv-scanner", "cosign", "docker-registry", "prometheus-alertmanager")
pytestmark = [pytest.mark.servers, pytest.mark.skipif(not all(map(shutil.which, PROGRAMS)), reason=f"needs {', '.join(PROGRAMS)}")]

PASSWORD = "registry-password-canary"
# In place of a playbook: only the phase of a deployment that checks new images.
GATE = ""
IMAGES = {
    "clean": advisories.packages("2.0-1", "2.0"),
    "vulnerable": advisories.packages("1.0-1", "1.0"),
    "unsigned": advisories.packages("2.0-2"),
    "foreign": advisories.packages("2.0-3"),
    "legacy": advisories.packages("2.0-4"),
    "mixed": advisories.packages("2.0-5"),
    "empty": advisories.packages(),
}


class Registry:
    """It has IMAGES, with TLS and a login. `clean` and `legacy` are signed by the team's key, and `foreign` by another.

    `mixed` has the team's signature in the format of cosign 2, and another's in that of cosign 3.
    """

    def __init__(self, home: pathlib.Path) -> None:
        self.home, self.port = home, ports.free_ports(1)[0]
        self.address, leaf = f"127.0.0.1:{self.port}", Authority(home).leaf("127.0.0.1")
        self.digests = {name: advisories.write_image(home / name, files) for name, files in IMAGES.items()}
        config = {
            "version": 0.1,
            "storage": {"filesystem": {"rootdirectory": str(home / "data")}},
            "auth": {"htpasswd": {"realm": "test", "path": str(home / "htpasswd")}},
            "http": {"addr": self.address, "tls": {"certificate": str(leaf.certificate), "key": str(leaf.key)}},
        }
        login = {"auths": {self.address: {"username": "platform", "password": PASSWORD}}}
        write_files(home, {"config.yml": config, "htpasswd": htpasswd_entry(PASSWORD, "platform", 4), "config.json": login})
        write_files(home, {"trust/ca.crt": (home / "ca.crt").read_text()})

    def run(self, *words: str) -> None:
        environment = {**os.environ, "COSIGN_PASSWORD": "", "DOCKER_CONFIG": str(self.home), "NO_PROXY": "*"}
        done = subprocess.run(words, cwd=self.home, env=environment, capture_output=True, text=True, timeout=600, check=False)
        assert done.returncode == 0, done.stderr

    def pinned(self, name: str) -> str:
        return f"{self.address}/{name}@{self.digests[name]}"

    def fill(self) -> None:
        for name in IMAGES:
            options = ["--preserve-digests", "--dest-cert-dir=trust", f"--dest-creds=platform:{PASSWORD}"]
            self.run("skopeo", "copy", *options, f"oci:{name}", f"docker://{self.address}/{name}:1")
        for key in ("team", "other"):
            self.run("cosign", "generate-key-pair", f"--output-key-prefix={key}")
        legacy = [("legacy", "team"), ("mixed", "team")]
        for name, key in (*legacy, ("clean", "team"), ("foreign", "other"), ("mixed", "other")):
            options = ["--use-signing-config=false", "--tlog-upload=false", f"--new-bundle-format={(name, key) not in legacy}", "--registry-cacert=ca.crt"]
            self.run("cosign", "sign", "--yes", f"--key={key}.key", *options, self.pinned(name))


@pytest.fixture(scope="module")
def registry(tmp_path_factory):
    made = Registry(tmp_path_factory.mktemp("registry"))
    with subprocess.Popen(["docker-registry", "serve", made.home / "config.yml"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            wait_for("the registry listens", lambda: socket.create_connection(("127.0.0.1", made.port)).close() is None)
            made.fill()
            yield made
        finally:
            process.terminate()


def play(home, registry, playbook, images, *words, groups=("registry",), **variables):
    """Each image is a worker of the one host."""
    if not (home / "database").exists():
        advisories.write_database(home / "database")
    given = {
        "platform_root": str(home / "root"),
        "platform_registry": registry.address,
        "platform_registry_password": PASSWORD,
        "platform_pki_dir": str(registry.home),
        "platform_apps": {f"app{number}": {"image": image, "hosts": "apps"} for number, image in enumerate(images)},
        "image_scan_gate": True,
        "image_scan_database": str(home / "database"),
        "image_scan_update_database": False,
        **variables,
    }
    children = {"apps": {"hosts": {"one": {**HERE, "ansible_host": "127.0.0.1"}}}}
    children.update(dict.fromkeys(groups, {"hosts": {"one": {}}}))
    write_files(home, {"hosts.json": {"all": {"vars": given, "children": children}}})
    write_files(home, {"gate.json": [sequence("own")], **own_sequence("[SetUp(engine).check_images]")})
    code, shown = run_playbook(home, f"playbooks/{playbook}.yml" if playbook else home / "gate.json", *words)
    assert PASSWORD not in shown
    return code, shown


def results(home):
    found = [json.loads(file.read_text()) for file in (home / ".platform/reports/images").glob("*.json") if not file.name.endswith(".cdx.json")]
    return {each["image"].partition("@")[0].rpartition("/")[2]: each for each in found}


def install(home, image):
    write_files(home, {"root/app0/releases/0123456789abcdef/.record": {"images": [image]}})
    (home / "root/app0/current").unlink(missing_ok=True)
    (home / "root/app0/current").symlink_to("releases/0123456789abcdef")


def test_the_image_of_an_application_with_a_login_is_scanned(tmp_path, registry):
    entry = {"image": registry.pinned("clean"), "hosts": "apps", "port": 80, "logins": {"ana": "a-password"}}
    apps = {"web": {**entry, "routes": [{"path": "/", "login": True}]}}
    code, shown = play(tmp_path, registry, GATE, [], groups=("registry", "edge"), platform_apps=apps)
    assert (code, list(results(tmp_path))) == (0, ["clean"]), shown


def test_vulnerable_and_unsigned_images_are_refused_before_any_change(tmp_path, registry):
    signed, key = ("clean", "unsigned", "foreign", "legacy", "mixed"), (registry.home / "team.pub").read_text()
    signatures = [{"images": f"{registry.address}/{name}", "key": key} for name in signed]
    code, shown = play(tmp_path, registry, "tier", [f"{registry.address}/vulnerable:1"], "-e", "tier=app0")
    assert (code, "TEST-1 / CVE-2099-0001 in example 1.0-1 (CVSS 9.8, fixed in 2.0)" in shown) == (2, True), shown
    assert not (tmp_path / "root").exists()
    code, shown = play(tmp_path, registry, GATE, map(registry.pinned, IMAGES), image_scan_signatures=signatures)
    found = results(tmp_path)
    assert {name: [problem.split(":")[0][:20] for problem in each["problems"]] for name, each in found.items()} == {
        "clean": [],
        "legacy": [],
        "mixed": [],
        "vulnerable": ["TEST-4 in example-li", "TEST-1 / CVE-2099-00"],
        "unsigned": ["it has no valid sign"],
        "foreign": ["it has no valid sign"],
        "empty": ["NO-PACKAGES"],
    }, shown
    assert code == 2
    components = json.loads(pathlib.Path(found["clean"]["sbom"]).read_text())["components"]
    assert {("libexample1", "2.0-1"), ("example-library", "2.0")} <= {(each["name"], each.get("version")) for each in components}


@pytest.mark.rare
def test_a_waiver_counts_until_it_expires(tmp_path, registry):
    for expires, status in (("2099-01-01", 0), ("2020-01-01", 2)):
        waivers = [{"id": name, "reason": "Not reachable.", "expires": expires} for name in ("CVE-2099-0001", "TEST-4")]
        code, shown = play(tmp_path, registry, GATE, [registry.pinned("vulnerable")], image_scan_waivers=waivers)
        assert (code, "its waiver expired on 2020-01-01" in shown) == (status, bool(status)), shown


@pytest.mark.rare
def test_a_missing_or_stale_database_is_not_clean(tmp_path, registry):
    advisories.write_database(tmp_path / "database", {"Debian": advisories.ADVISORIES["Debian"]})
    os.utime(tmp_path / "database/osv-scanner/Debian/all.zip", (time.time() - 8 * 86400,) * 2)
    code, shown = play(tmp_path, registry, GATE, [registry.pinned("clean")])
    assert (code, "Debian packages is 8.0 days old" in shown, "no readable database for its PyPI" in shown) == (2, True, True), shown


@pytest.mark.rare
def test_an_image_that_the_registry_does_not_have_yet_is_taken_from_its_source(tmp_path, registry):
    registry.run("skopeo", "copy", "--dest-compress", "--dest-compress-format=zstd", "oci:vulnerable", f"oci:{tmp_path}/layout:image")
    digest = json.loads((tmp_path / "layout/index.json").read_text())["manifests"][0]["digest"]
    listed = [
        {"name": name, "digest": digest, "source": f"oci:{source}"}
        for name, source in (("new", f"{tmp_path}/layout:image"), ("moved", registry.home / "clean"))
    ]
    images = [f"{registry.address}/{each['name']}@{digest}" for each in listed]
    _code, shown = play(tmp_path, registry, GATE, images, registry_images=listed)
    assert len(results(tmp_path)["new"]["problems"]) == 2, shown
    assert "could not be scanned" in results(tmp_path)["moved"]["problems"][0]


def test_what_runs_passes_the_gate_and_raises_an_alert_until_it_is_fixed(tmp_path, registry):
    install(tmp_path, registry.pinned("vulnerable"))
    code, shown = play(tmp_path, registry, GATE, [registry.pinned("vulnerable")])
    assert code == 0, shown
    write_files(tmp_path, {"alertmanager.yml": {"route": {"receiver": "nobody"}, "receivers": [{"name": "nobody"}]}})
    address = f"127.0.0.1:{ports.free_ports(1)[0]}"
    options = [f"--config.file={tmp_path}/alertmanager.yml", f"--storage.path={tmp_path}/data", "--cluster.listen-address=", f"--web.listen-address={address}"]
    with started(["prometheus-alertmanager", *options], f"http://{address}", tmp_path / "log"):
        for name, status, firing in (("vulnerable", 2, ["ImagesVulnerable"]), ("clean", 0, [])):
            install(tmp_path, registry.pinned(name))
            code, shown = play(tmp_path, registry, "scan_images", [registry.pinned(name)], platform_alertmanager_urls=[f"http://{address}"])
            with urllib.request.urlopen(f"http://{address}/api/v2/alerts", timeout=60) as answer:
                assert (code, [alert["labels"]["alertname"] for alert in json.load(answer)]) == (status, firing), shown


@pytest.mark.rare
def test_a_scan_that_cannot_run_refuses_the_rollout(tmp_path, registry):
    waivers = [{"id": "TEST-1", "reason": "Not reachable.", "expires": "never"}]
    code, shown = play(tmp_path, registry, GATE, [registry.pinned("clean")], image_scan_waivers=waivers)
    assert (code, "image_scan_waivers[0].expires is 'never'" in shown) == (2, True), shown
