# SPDX-License-Identifier: GPL-3.0-or-later
"""Tiny images, and a database of invented advisories about their invented packages, in the form that OSV-Scanner reads."""

from __future__ import annotations

import hashlib
import io
import json
import pathlib
import tarfile
import typing as t
import zipfile

CRITICAL, MEDIUM = "CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:H/I:H/A:H", "CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:L/I:N/A:N"


def advisory(name: str, ecosystem: str, package: str, vector: str, fixed: str = "2.0", alias: str = "") -> dict[str, t.Any]:
    events = [{"introduced": "0"}, *([{"fixed": fixed}] if fixed else [])]
    return {
        "id": name,
        "modified": "2026-01-01T00:00:00Z",
        "aliases": [alias] if alias else [],
        "severity": [{"type": "CVSS_V3", "score": vector}],
        "affected": [{"package": {"ecosystem": ecosystem, "name": package}, "ranges": [{"type": "ECOSYSTEM", "events": events}]}],
    }


ADVISORIES = {
    # Debian's advisories name the source package.
    "Debian": [
        advisory("TEST-1", "Debian:13", "example", CRITICAL, alias="CVE-2099-0001"),
        advisory("TEST-2", "Debian:13", "example", MEDIUM),
        advisory("TEST-3", "Debian:13", "example", CRITICAL, fixed=""),
    ],
    "PyPI": [advisory("TEST-4", "PyPI", "example-library", CRITICAL)],
}


def write_database(folder: pathlib.Path, advisories: t.Mapping[str, list[dict[str, t.Any]]] = ADVISORIES) -> pathlib.Path:
    for ecosystem, entries in advisories.items():
        (folder / "osv-scanner" / ecosystem).mkdir(parents=True, exist_ok=True)
        with zipfile.ZipFile(folder / "osv-scanner" / ecosystem / "all.zip", "w") as archive:
            for entry in entries:
                archive.writestr(f"{entry['id']}.json", json.dumps(entry))
    return folder


def packages(debian: str = "", python: str = "") -> dict[str, str]:
    """The files that tell of packages with these versions."""
    files = {"etc/os-release": 'PRETTY_NAME="Debian GNU/Linux 13 (trixie)"\nID=debian\nVERSION_ID="13"\nVERSION_CODENAME=trixie\n'}
    if debian:
        files["var/lib/dpkg/status"] = f"Package: libexample1\nStatus: install ok installed\nArchitecture: amd64\nSource: example\nVersion: {debian}\n\n"
    if python:
        metadata = f"Metadata-Version: 2.1\nName: example-library\nVersion: {python}\n"
        files[f"usr/local/lib/python3.13/site-packages/example_library-{python}.dist-info/METADATA"] = metadata
    return files


def write_image(folder: pathlib.Path, files: t.Mapping[str, str]) -> str:
    """Write an OCI layout with one layer, and return its digest."""
    (folder / "blobs/sha256").mkdir(parents=True)

    def blob(kind: str, content: bytes) -> dict[str, t.Any]:
        digest = hashlib.sha256(content).hexdigest()
        (folder / "blobs/sha256" / digest).write_bytes(content)
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": f"sha256:{digest}", "size": len(content)}

    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, text in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(text.encode())
            archive.addfile(member, io.BytesIO(text.encode()))
    layer = blob("layer.v1.tar", packed.getvalue())
    config = {"architecture": "amd64", "os": "linux", "config": {"Cmd": ["/none"]}, "rootfs": {"type": "layers", "diff_ids": [layer["digest"]]}}
    parts = {"config": blob("config.v1+json", json.dumps({**config, "history": [{"created_by": "test"}]}).encode()), "layers": [layer]}
    manifest = blob("manifest.v1+json", json.dumps({"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", **parts}).encode())
    (folder / "index.json").write_text(
        json.dumps({"schemaVersion": 2, "manifests": [{**manifest, "annotations": {"org.opencontainers.image.ref.name": "image"}}]})
    )
    (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
    return str(manifest["digest"])
