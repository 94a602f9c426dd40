# SPDX-License-Identifier: GPL-3.0-or-later
"""Small images, and a read-only registry on loopback that skopeo asks in place of Docker Hub."""

from __future__ import annotations

import contextlib
import gzip
import hashlib
import http.server
import io
import json
import pathlib
import tarfile
import threading
import typing as t

OCI = "application/vnd.oci.image"
FILE = "text"


def digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def blobs_of(text: str) -> list[bytes]:
    """The manifest, configuration and layer of an image whose one file has this text. NAME=value is its variable."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        entry = tarfile.TarInfo(FILE)
        entry.size = len(text.encode())
        archive.addfile(entry, io.BytesIO(text.encode()))
    layer = gzip.compress(stream.getvalue(), mtime=0)
    rootfs = {"type": "layers", "diff_ids": [digest(stream.getvalue())]}
    settings = {"Cmd": ["serve"], **({"Env": [text]} if "=" in text else {})}
    config = json.dumps({"architecture": "amd64", "os": "linux", "config": settings, "rootfs": rootfs}).encode()
    manifest = {"schemaVersion": 2, "config": described("config.v1+json", config), "layers": [described("layer.v1.tar+gzip", layer)]}
    return [json.dumps(manifest).encode(), config, layer]


def described(kind: str, content: bytes) -> dict[str, t.Any]:
    return {"mediaType": f"{OCI}.{kind}", "digest": digest(content), "size": len(content)}


def write_layout(folder: pathlib.Path, text: str) -> str:
    """An OCI layout with the tag `image`. Returns its digest."""
    blobs = blobs_of(text)
    (folder / "blobs/sha256").mkdir(parents=True, exist_ok=True)
    for blob in blobs:
        (folder / "blobs" / digest(blob).replace(":", "/")).write_bytes(blob)
    entry = {**described("manifest.v1+json", blobs[0]), "annotations": {"org.opencontainers.image.ref.name": "image"}}
    (folder / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [entry]}))
    (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
    return digest(blobs[0])


@contextlib.contextmanager
def docker_hub(home: pathlib.Path, tags: dict[str, str]) -> t.Iterator[list[str]]:
    """``tags`` has each image's text by name:tag, and may change meanwhile. Clients find it where HOME is ``home``.

    Yields the requests.
    """
    requests = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            known = {digest(blob): blob for text in tags.values() for blob in blobs_of(text)}
            known.update({f"/v2/{tag.replace(':', '/manifests/')}": blobs_of(text)[0] for tag, text in tags.items()})
            path = self.path.partition("?")[0]
            if path.endswith("/tags/list"):
                name = path.removeprefix("/v2/").removesuffix("/tags/list")
                own = [tag.partition(":")[2] for tag in tags if tag.startswith(f"{name}:")]
                known[self.path] = json.dumps({"name": name, "tags": own}).encode()
            body = b"{}" if self.path == "/v2/" else known.get(self.path) or known.get(self.path.rpartition("/")[2])
            self.send_response(200 if body else 404)
            self.send_header("Content-Type", f"{OCI}.manifest.v1+json")
            self.send_header("Content-Length", str(len(body or b"")))
            self.send_header("Docker-Content-Digest", digest(body or b""))
            requests.append(f"{self.command} {self.path}")
            self.end_headers()
            self.wfile.write(body if body and self.command == "GET" else b"")

        do_HEAD = do_GET

        def log_message(self, *_arguments: t.Any) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        settings = home / ".config/containers/registries.conf"
        settings.parent.mkdir(parents=True, exist_ok=True)
        settings.write_text(f'[[registry]]\nprefix = "docker.io"\nlocation = "127.0.0.1:{server.server_port}"\ninsecure = true\n')
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield requests
        finally:
            server.shutdown()
