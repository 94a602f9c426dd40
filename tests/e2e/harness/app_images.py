# SPDX-License-Identifier: GPL-3.0-or-later
"""The images that tests deploy as applications: built from apps/images/ on the lab's base images, and pushed to the lab's registry by tag."""

from __future__ import annotations

import base64
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from harness import lab_images, support

FOLDER = pathlib.Path(__file__).parents[1] / "apps" / "images"
# Build arguments by image. The name before the colon is the folder.
IMAGES: dict[str, dict[str, str]] = {
    "go-httpbin:2.17.1": {"VERSION": "2.17.1"},
    "go-httpbin:2.18.3": {"VERSION": "2.18.3"},
    "flower:2": {},
    "datasette:1": {},
    "own:1": {},
    "mirror:1": {},
    **{f"{name}:{version}": {"VERSION": version} for name in ("visits", "django", "node-websockets", "jdbc", "php", "go-volume") for version in "12"},
}
PROXIES = ("http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY")


def run(*argv: str, **extra: str) -> str:
    done = subprocess.run(argv, env={**os.environ, **extra}, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=1200)
    assert done.returncode == 0, f"{' '.join(argv[:2])}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


@functools.cache
def build(image: str) -> str:
    """Build an image, from the engine's cache where nothing has changed; its name in this machine's engine."""
    tag = f"{support.LAB}/e2e-{image}"
    with tempfile.TemporaryDirectory() as folder:
        # A tier that the lab's inventory lacks has its image among the platform's.
        source = next(path for parent in (FOLDER, support.REPO / "examples", support.REPO / "images") if (path := parent / image.partition(":")[0]).is_dir())
        dockerfile = pathlib.Path(shutil.copytree(source, f"{folder}/context")) / "Dockerfile"
        # The tests' own applications do not allow for a clone with a strict umask, as the examples do.
        if source.parent == FOLDER:
            run("chmod", "-R", "a+rX", str(dockerfile.parent))
        bases = re.findall(r"(?m)^FROM ((\w+):\S+)", dockerfile.read_text())
        lab_images.entries(*{base for base, name in bases if (support.REPO / "tests/images/base" / name).is_dir()})
        present = run("docker", "images", "--format", "{{.Repository}}:{{.Tag}}").split()
        # The lab has base images of its own, unless it was made with LAB_IMAGES=registry.
        own = re.sub(r"(?m)^FROM (\S+)", lambda m: f"FROM {support.LAB}/{m[1]}" if f"{support.LAB}/{m[1]}" in present else m[0], dockerfile.read_text())
        dockerfile.write_text(own)
        arguments = [*(f"{name}={value}" for name, value in IMAGES.get(image, {}).items()), *(name for name in PROXIES if name in os.environ)]
        # `make clean` removes images with this label.
        options = ["--network=host", f"--tag={tag}", "--label=novacorrente_lab_inputs=e2e", *(f"--build-arg={one}" for one in arguments)]
        run("docker", "build", *options, str(dockerfile.parent))
    return tag


def layout(image: str) -> pathlib.Path:
    """The image as an OCI layout, kept by its id: compressing it takes longer than all else."""
    return layout_of(build(image))


def changed(name: str, instruction: str) -> str:
    """One of the platform's images after one more instruction, as a source for registry_sources."""
    tag = f"{support.LAB}/changed-{name}:latest"
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "Dockerfile").write_text(f"FROM {support.LAB}/{name}:latest\n{instruction}\n")
        run("docker", "build", "--network=none", f"--tag={tag}", folder)
    return f"oci:{layout_of(tag)}:image"


def layout_of(tag: str) -> pathlib.Path:
    found = support.REPO / ".lab" / "e2e-images" / run("docker", "inspect", "--format", "{{.Id}}", tag).strip().removeprefix("sha256:")[:16]
    if not found.exists():
        found.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=found.parent) as folder:
            # By way of a file, as in tools/images.py.
            run("docker", "save", f"--output={folder}/image.tar", tag)
            run("skopeo", "copy", "--quiet", "--dest-compress-format=zstd", f"docker-archive:{folder}/image.tar", f"oci:{folder}/layout:image")
            os.rename(f"{folder}/layout", found)
    return found


def registry() -> str:
    return f"{support.address(support.group('registry')[0])}:5000"


def reference(image: str) -> str:
    return f"{registry()}/e2e/{image}"


def push(*images: str) -> None:
    login = base64.b64encode(f"platform:{support.secrets()['platform_registry_password']}".encode()).decode()
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(support.ca_file(), folder)
        pathlib.Path(folder, "auth.json").write_text(json.dumps({"auths": {registry(): {"auth": login}}}))
        for image in images:
            options = ["--quiet", f"--dest-authfile={folder}/auth.json", f"--dest-cert-dir={folder}"]
            run("skopeo", "copy", *options, f"oci:{layout(image)}:image", f"docker://{reference(image)}", no_proxy="*", NO_PROXY="*")
