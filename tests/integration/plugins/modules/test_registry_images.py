# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking a registry for manifests. A small TLS server stands in for it; the copying is shown by the lab."""

from __future__ import annotations

import base64
import http.server
import json
import pathlib
import threading
import types
import typing as t

import pytest
from authority import Authority
from plays import NOWHERE, run_playbook, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._host.registry import Image, RegistryError, RegistryImages, beside_proxy, copy_command

HELD, MISSING, BROKEN, MOVED = (f"sha256:{letter * 64}" for letter in "abcd")
ANSWERS = {HELD: 200, MISSING: 404, BROKEN: 500, MOVED: 302, "latest": 200, "1": 200, "2": 404}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_HEAD(self) -> None:
        right = self.headers["Authorization"] == "Basic " + base64.b64encode(b"platform:right").decode()
        self.send_response(ANSWERS[self.path.rpartition("/")[2]] if right else 401)
        self.send_header("Location", HELD)
        self.end_headers()

    def log_message(self, *args: t.Any) -> None:
        pass


@pytest.fixture(scope="module")
def registry(authority: Authority) -> t.Iterator[tuple[str, str]]:
    """Host and port of a registry, and the certificate of its authority."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket = authority.leaf("127.0.0.1").server_context().wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield f"127.0.0.1:{server.server_address[1]}", authority.file.read_text()
    server.shutdown()
    server.server_close()


def images(registry: tuple[str, str], *digests: str, check_mode: bool = False, **params: t.Any) -> RegistryImages:
    rows = [{"name": f"image{number}", "tag": "1", "digest": digest, "source": "dir:/nowhere"} for number, digest in enumerate(digests)]
    values = {"registry": registry[0], "username": "platform", "password": "right", "ca_certificate": registry[1], "images": rows, "timeout": 5}
    values.update(source_authfile=None, skopeo="no-such-skopeo", copy_timeout=5, in_use=[])
    return RegistryImages(types.SimpleNamespace(params={**values, **params}, check_mode=check_mode))


def test_images_that_are_held_are_not_copied(registry: tuple[str, str]):
    assert images(registry, HELD, HELD).run()["changed"] is False


def test_check_mode_tells_what_is_missing(registry: tuple[str, str]):
    result = images(registry, HELD, MISSING, check_mode=True).run()
    assert result["changed"] and result["pushed"] == [f"{registry[0]}/image1@{MISSING}"]


def test_a_source_that_is_no_layout_needs_skopeo(registry: tuple[str, str]):
    with pytest.raises(RegistryError, match="install the package skopeo"):
        images(registry, MISSING).run()


def test_a_failing_skopeo_is_quoted(registry: tuple[str, str]):
    with pytest.raises(RegistryError, match="skopeo cannot copy dir:/nowhere"):
        images(registry, MISSING, skopeo="false").run()


def test_another_digest_than_the_one_given_is_told(registry: tuple[str, str]):
    with pytest.raises(RegistryError, match="its digest is not sha256:bbb"):
        images(registry, MISSING, skopeo="true").run()


@pytest.mark.parametrize(("known", "target"), [("--preserve-digests", "image0:1"), ("--quiet", f"image0@{MISSING}")])
def test_an_old_skopeo_copies_to_the_digest(registry: tuple[str, str], tmp_path: pathlib.Path, known: str, target: str):
    skopeo = tmp_path / "skopeo"
    skopeo.write_text(f'#!/bin/sh\n[ "$2" != --help ] || exec echo " {known}  "\necho "$*" >> {tmp_path}/calls\n')
    skopeo.chmod(0o755)
    with pytest.raises(RegistryError, match="its digest is not"):
        images(registry, MISSING, skopeo=str(skopeo)).run()
    call = (tmp_path / "calls").read_text().split()
    assert call[-1] == f"docker://{registry[0]}/{target}"
    assert ("--preserve-digests" in call) == (known == "--preserve-digests")


@pytest.mark.parametrize(("digests", "params", "message"), [((BROKEN,), {}, "HTTP 500"), ((HELD,), {"password": "wrong"}, "is the password right")])
def test_answers_of_another_kind_are_errors(registry: tuple[str, str], digests: tuple[str, ...], params: dict[str, str], message: str):
    with pytest.raises(RegistryError, match=message) as caught:
        images(registry, *digests, **params).run()
    assert "wrong" not in str(caught.value)


def test_a_redirect_is_not_followed(registry: tuple[str, str]):
    with pytest.raises(RegistryError, match="HTTP 302"):
        images(registry, MOVED).run()


def test_a_registry_that_is_not_there_counts_as_empty_in_check_mode_only(registry: tuple[str, str]):
    assert images(("127.0.0.1:1", registry[1]), HELD, check_mode=True).run()["changed"]
    # So does one that does not know the new password yet.
    assert images(registry, HELD, check_mode=True, password="wrong").run()["changed"]
    with pytest.raises(RegistryError, match="does not answer"):
        images(("127.0.0.1:1", registry[1]), HELD).run()


@pytest.mark.parametrize("row", [{"digest": "sha256:abc"}, {"name": "Upper"}])
def test_images_of_a_wrong_form_are_refused(registry: tuple[str, str], row: dict[str, str]):
    with pytest.raises(RegistryError, match="images: the"):
        images(registry, images=[{"name": "x", "tag": "1", "digest": HELD, "source": "oci:/x", **row}])


def test_the_registry_is_not_reached_by_a_proxy():
    found = beside_proxy({"https_proxy": "http://proxy:3128", "no_proxy": "localhost"}, "192.0.2.41:5000")
    assert found == {"https_proxy": "http://proxy:3128", "NO_PROXY": "localhost,192.0.2.41", "no_proxy": "localhost,192.0.2.41"}
    assert beside_proxy({}, "registry.example.org")["NO_PROXY"] == "registry.example.org"


def test_no_credential_is_among_the_arguments():
    command = copy_command("/usr/bin/skopeo", Image("redis", "8", HELD, "oci:/x"), "r:5000", "/tmp/auth.json", "/tmp/certs", None)
    assert command[-2:] == ["oci:/x", "docker://r:5000/redis:8"]
    assert "--dest-creds" not in " ".join(command) and "--dest-authfile" in command


@pytest.mark.parametrize(("other", "warned"), [("windows", True), ("unknown", False)])
def test_windows_images_are_reported_with_the_digest_for_linux(registry: tuple[str, str], tmp_path: pathlib.Path, other: str, warned: bool) -> None:
    index = {"manifests": [{"digest": digest, "platform": {"os": name, "architecture": "amd64"}} for digest, name in ((HELD, "linux"), (BROKEN, other))]}
    skopeo = tmp_path / "skopeo"
    skopeo.write_text(f"#!/bin/sh\n[ $1 != inspect ] || echo '{json.dumps(index)}'\n")
    skopeo.chmod(0o755)
    copier, warnings = images(registry, MISSING, skopeo=str(skopeo)), list[str]()
    copier.module.warn = warnings.append
    with pytest.raises(RegistryError, match="its digest is not"):
        copier.run()
    assert [text.rpartition(": ")[2] for text in warnings] == [f"amd64 {HELD}."] * warned


@pytest.mark.parametrize(
    ("tag", "used", "refused"),
    [("1", ":1", True), ("latest", "", True), ("2", ":2", False), ("1", f":1@{HELD}", False), ("1", "", False)],
)
def test_a_tag_in_use_does_not_move(registry, tag, used, refused):
    rows = [{"name": "shop", "tag": tag, "digest": MISSING, "source": "dir:/nowhere"}]
    with pytest.raises(RegistryError, match="would move the tag" if refused else "install the package skopeo"):
        images(registry, images=rows, in_use=[f"{registry[0]}/shop{used}"]).run()


@pytest.mark.parametrize("wanted", [True, False])
def test_the_images_of_a_copy_are_pushed_only_if_wanted(registry, tmp_path, wanted):
    variables = {
        "platform_registry": registry[0],
        "platform_ca_certificate": registry[1],
        "platform_registry_password": "right",
        "platform_apps": {"shop": {"image": "{{ platform_registry }}/shop", "env": "{{ unset }}"}, "b": {"build": "."}},
        "registry_images": [{"name": "shop", "digest": MISSING, "source": "dir:/nowhere"}],
        "copy_images_wanted": wanted,
    }
    write_files(tmp_path, {"hosts.json": {"registry": {"hosts": {"ops1": NOWHERE}, "vars": variables}}})
    code, shown = run_playbook(tmp_path, "playbooks/internal/copy_images.yml")
    assert (code != 0, "would move the tag" in shown) == (wanted, wanted), shown
