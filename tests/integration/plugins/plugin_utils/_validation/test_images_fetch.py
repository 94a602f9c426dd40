# SPDX-License-Identifier: GPL-3.0-or-later
"""Sources of images, and a registry that answers over real TLS."""

from __future__ import annotations

import base64
import datetime
import email.message
import http.server
import io
import ipaddress
import json
import pathlib
import ssl
import threading
import typing as t
import urllib.error
import urllib.parse
import urllib.request
import urllib.response

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import Image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.images_fetch import (
    RegistryAccess,
    registry_presence,
    registry_presences,
    source_presence,
)

DIGEST = "sha256:" + "ab" * 32
OTHER = "sha256:" + "cd" * 32


def image(name: str = "redis", digest: str = DIGEST, registry: str = "192.0.2.20:5000") -> Image:
    return Image(registry, name, None, digest)


def layout(path: pathlib.Path) -> str:
    path.mkdir(exist_ok=True)
    (path / "index.json").write_text(json.dumps({"manifests": [{"digest": DIGEST}]}))
    (path / "blobs/sha256").mkdir(parents=True)
    (path / "blobs/sha256" / OTHER[7:]).write_text("{}")
    return str(path)


def test_sources(tmp_path: pathlib.Path) -> None:
    path = layout(tmp_path / "layout")
    assert source_presence(image(), f"oci:{path}:latest").found is True
    assert source_presence(image(digest=OTHER), f"oci:{path}").found is True
    missing = source_presence(image(digest="sha256:" + "ee" * 32), f"oci:{path}:latest")
    assert missing.found is False and "does not hold this digest" in missing.reason
    assert "no OCI layout" in source_presence(image(), f"oci:{tmp_path}/none:latest").reason
    (tmp_path / "layout/index.json").write_text("{")
    assert "cannot be read" in source_presence(image(), f"oci:{path}").reason
    assert "does not exist" in source_presence(image(), f"docker-archive:{tmp_path}/none.tar").reason
    assert source_presence(image(), "docker://docker.io/library/redis@" + DIGEST).found is True


@pytest.mark.parametrize(("status", "found"), [(200, True), (404, False), (401, True), (500, True)])
def test_a_registry_that_is_copied_from_is_asked(monkeypatch, status, found):
    asked = []

    def answer(self, request, timeout):
        asked.append(request.full_url)
        if status != 200:
            raise urllib.error.HTTPError(request.full_url, status, "", email.message.Message(), None)
        return urllib.response.addinfourl(io.BytesIO(), {}, request.full_url, 200)

    monkeypatch.setattr(urllib.request.OpenerDirector, "open", answer)
    assert source_presence(image(), "docker://docker.io/redis", online=True).found is found
    assert asked == ["https://registry-1.docker.io/v2/library/redis/manifests/" + DIGEST]


def test_a_source_without_transport_is_named():
    assert "no transport" in source_presence(image(), "redis").reason


def certificate(directory: pathlib.Path, subject: str = "registry") -> tuple[str, str]:
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec

    now = datetime.datetime.now(datetime.UTC)
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, subject)])
    builder = x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key()).serial_number(1)
    builder = builder.not_valid_before(now - datetime.timedelta(days=1)).not_valid_after(now + datetime.timedelta(days=1))
    builder = builder.add_extension(x509.BasicConstraints(True, None), True)
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address("127.0.0.1"))]), False)
    builder = builder.add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), False)
    crt, pem = directory / "ca.crt", directory / "tls.key"
    crt.write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))
    pem.write_bytes(key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
    return str(crt), str(pem)


class Registry(http.server.BaseHTTPRequestHandler):
    """Wants the login itself, or for what lies below C(team) and C(public) a token, which is given for the login or to anybody."""

    credentials = "Basic " + base64.b64encode(b"platform:correct").decode()

    def do_HEAD(self) -> None:
        name = self.path.removeprefix("/v2/").partition("/manifests/")[0]
        token = name.startswith(("team/", "public/"))
        if self.headers.get("Authorization") != (f"Bearer {name}" if token else self.credentials):
            realm = f'Bearer realm="https://{self.headers["Host"]}/token",service="registry",scope="repository:{name}:pull"'
            self.send_response(401)
            self.send_header("WWW-Authenticate", realm if token else 'Basic realm="registry"')
            self.end_headers()
            return
        if "broken" in self.path:
            code = 500
        else:
            code = 200 if self.path.endswith(f"/redis/manifests/{DIGEST}") and "oci.image.index" in self.headers["Accept"] else 404
        self.send_response(code)
        self.end_headers()

    def do_GET(self) -> None:
        query = urllib.parse.parse_qs(urllib.parse.urlsplit(self.path).query)
        name = query["scope"][0].split(":")[1]
        self.send_response(200 if name.startswith("public/") or self.headers.get("Authorization") == self.credentials else 401)
        self.end_headers()
        self.wfile.write(json.dumps({"token": name}).encode())

    def log_message(self, *args: t.Any) -> None:
        pass


@pytest.fixture(scope="module")
def registry(tmp_path_factory: pytest.TempPathFactory) -> t.Iterator[tuple[str, str]]:
    crt, key = certificate(tmp_path_factory.mktemp("registry"))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Registry) as server:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(crt, key)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}", crt
        server.shutdown()


@pytest.mark.parametrize(
    ("name", "digest", "password", "trusted", "found", "reason"),
    [
        ("redis", DIGEST, "correct", True, True, ""),
        ("redis", OTHER, "correct", True, False, "does not have it"),
        ("minio", DIGEST, "correct", True, False, "does not have it"),
        ("redis", DIGEST, "wrong", True, None, "refuses the user platform"),
        ("redis", DIGEST, None, True, None, "refuses the user"),
        ("broken", DIGEST, "correct", True, False, "answers HTTP 500"),
        ("redis", DIGEST, "correct", False, False, "does not answer"),
    ],
)
def test_the_registry_is_asked(registry: tuple[str, str], name: str, digest: str, password: str | None, trusted: bool, found: bool | None, reason: str) -> None:
    host, ca = registry
    access = RegistryAccess(host, {host: ("platform", password)} if password else {}, ca if trusted else None)
    answer = registry_presence(image(name, digest, host), access)
    assert answer.found is found and reason in answer.reason
    assert not password or password not in answer.reason


def test_a_registry_that_is_not_there() -> None:
    images = [image(registry="127.0.0.1:9"), image("minio", registry="127.0.0.1:9")]
    answers = registry_presences([*images, images[0]], RegistryAccess("127.0.0.1:9", timeout=1))
    assert set(answers) == set(images)
    assert all(answer.found is False and "does not answer" in answer.reason for answer in answers.values())
    assert registry_presences([], RegistryAccess("x")) == {}


@pytest.mark.parametrize(
    ("name", "digest", "password", "found"),
    [
        *(("redis", DIGEST, "correct", True), ("redis", OTHER, "correct", False), ("redis", DIGEST, "wrong", None), ("redis", DIGEST, None, None)),
        *(("team/redis", DIGEST, "correct", True), ("team/redis", OTHER, "correct", False), ("team/redis", DIGEST, "wrong", None)),
        *(("team/redis", DIGEST, None, None), ("public/redis", DIGEST, None, True), ("public/redis", OTHER, None, False), ("broken", DIGEST, "correct", None)),
    ],
)
def test_another_registry_is_asked_as_the_hosts_will_ask_it(
    registry: tuple[str, str], monkeypatch: pytest.MonkeyPatch, name: str, digest: str, password: str | None, found: bool | None
) -> None:
    """What it hides from this login, or does not tell, is not known."""
    host, ca = registry
    monkeypatch.setenv("SSL_CERT_FILE", ca)
    logins = {"192.0.2.20:5000": ("platform", "correct"), **({host: ("platform", password)} if password else {})}
    answer = registry_presence(image(name, digest, host), RegistryAccess("192.0.2.20:5000", logins))
    assert answer.found is found and answer.missing is (found is False) and answer.odd is (found is None)
    assert not password or password not in answer.reason


def test_the_own_registry_may_have_a_public_certificate(registry: tuple[str, str], tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    host, ca = registry
    private, _key = certificate(tmp_path, "private CA")
    monkeypatch.setenv("SSL_CERT_FILE", ca)
    assert registry_presence(image(registry=host), RegistryAccess(host, {host: ("platform", "correct")}, private)).found is True


def test_another_registry_that_does_not_answer_is_no_missing_image() -> None:
    assert registry_presence(image(registry="127.0.0.1:9"), RegistryAccess("192.0.2.20:5000", timeout=1)).found is None
