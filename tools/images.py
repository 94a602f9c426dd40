#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the lab's images and say by which digest the hosts shall pull them.

    tools/images.py host        the image of the lab's hosts and what it needs
    tools/images.py             all images, and inventories/lab/group_vars/all/images.yml
    tools/images.py redis api   these, and images.yml with whatever is built by then
    tools/images.py postgresql  an image that the lab's inventory does not use, and that is built only by name
    tools/images.py --json redis  build these, print their digests and layouts, and leave images.yml as it is
    tools/images.py remove      remove every image made here

An image is built when its files or the image below it changed, otherwise nothing happens. With LAB_IMAGES=registry the
official base images are pulled; otherwise they are made from Debian's packages, under names of their own, so that an
engine's own images of these names stay what they are. MongoDB, Node and nginx come from conda-forge where this
machine has micromamba, and are pulled where it has not. MinIO comes from there too, and is compiled without micromamba
or with LAB_MINIO=source. LAB_STORES=yes adds the servers for logs and traces.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import fcntl
import fnmatch
import hashlib
import io
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent
STATE = pathlib.Path(os.environ.get("LAB_STATE", "/var/lib/novacorrente-lab"))
CACHE = STATE / "images"
FACTS = ROOT / "inventories/lab/group_vars/all/images.yml"
REGISTRY = os.environ.get("LAB_REGISTRY", "198.18.0.41:5000")
OFFICIAL = os.environ.get("LAB_IMAGES", "packages") == "registry"
MICROMAMBA = shutil.which("micromamba")
# The build that users get takes minutes to compile.
MINIO = "tests/images/minio" if MICROMAMBA and os.environ.get("LAB_MINIO") != "source" else "images/minio"
PREFIX = "novacorrente-lab"
LABEL = "novacorrente_lab_inputs"
CERTIFICATES = pathlib.Path("/usr/local/share/ca-certificates")
IGNORED = ["node_modules", "dist", "__pycache__", "*.pyc", ".venv", ".*_cache", ".hypothesis", ".coverage", ".git"]
PROXIES = ["http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"]
STARTED = time.monotonic()


class Failure(Exception):
    """What went wrong, in a sentence for the person who ran this."""


@dataclasses.dataclass
class Image:
    """An image to build: a folder with a Dockerfile, or a base under its official name."""

    name: str
    context: pathlib.Path
    tag: str
    published: bool = False
    weight: int = 0
    pulled: bool = False
    inputs: str = ""
    needs: list[str] = dataclasses.field(default_factory=list)
    # Folders beside the image's own that it needs too. Their parent is then the build context.
    siblings: tuple[str, ...] = ()

    def files(self) -> dict[str, pathlib.Path]:
        """The files of the build context, by their names in it."""
        root = self.context.parent if self.siblings else self.context
        folders = [self.context, *(root / name for name in self.siblings)]
        return {str(path.relative_to(root)): path for path in files_of(root) if any(map(path.is_relative_to, folders))}

    @property
    def umask(self) -> int:
        """The umask of the build context. Users' images get the strictest that a clone may have been made with."""
        return 0o022 if self.context.is_relative_to(ROOT / "tests") else 0o077


def base(official: str, folder: str, pulled: bool = OFFICIAL) -> Image:
    """A base image: our own of packages, or the official one."""
    tag = official if pulled else f"{PREFIX}/{official}"
    return Image(official, ROOT / "tests/images/base" / folder, tag, pulled=pulled)


SUITES = {"debian:trixie-slim": "trixie", "debian:bookworm-slim": "bookworm"}
BASES = [
    *(base(name, "debian") for name in SUITES),
    base("golang:1.26-trixie", "golang"),
    base("python:3.13-slim-trixie", "python"),
    base("node:24-trixie-slim", "node", OFFICIAL or not MICROMAMBA),
    base("nginx:1.30", "nginx", OFFICIAL or not MICROMAMBA),
    base("redis:8.2", "redis"),
    base("haproxy:3.0", "haproxy"),
    base("mongo:8.0", "mongo", OFFICIAL or not MICROMAMBA),
]
PRODUCTS = [
    Image("minio", ROOT / MINIO, f"{PREFIX}/minio:latest", True, weight=9),
    Image("keepalived", ROOT / "images/keepalived", f"{PREFIX}/keepalived:latest", True),
    Image("redis", ROOT / "images/redis", f"{PREFIX}/redis:latest", True),
    Image("haproxy", ROOT / "images/haproxy", f"{PREFIX}/haproxy:latest", True),
    Image("nginx", ROOT / "images/nginx", f"{PREFIX}/nginx:latest", True),
    Image("neo4j", ROOT / "images/neo4j", f"{PREFIX}/neo4j:latest", True, weight=8),
    Image("mongodb", ROOT / "images/mongodb", f"{PREFIX}/mongodb:latest", True, weight=4),
    Image("api", ROOT / "examples/pipeline/source/api", f"{PREFIX}/api:latest", True, weight=5, siblings=("common",)),
    Image("pipeline", ROOT / "examples/pipeline/source/pipeline", f"{PREFIX}/pipeline:latest", True, weight=5, siblings=("common",)),
    Image("frontend", ROOT / "examples/pipeline/source/frontend", f"{PREFIX}/frontend:latest", True, weight=6),
]
STORES = [
    Image("logsearch", ROOT / "images/logsearch", f"{PREFIX}/logsearch:latest", True, weight=7),
    Image("tracereceiver", ROOT / "images/tracereceiver", f"{PREFIX}/tracereceiver:latest", True, weight=5),
    Image("tracestore", ROOT / "images/tracestore", f"{PREFIX}/tracestore:latest", True, weight=3),
]
if os.environ.get("LAB_STORES") == "yes":
    PRODUCTS += STORES
# Built only by name: the lab's inventory does not have them.
OPTIONAL = [Image(name, ROOT / "images" / name, f"{PREFIX}/{name}:latest", True) for name in ("postgresql", "restic")]
HOST = Image("host", ROOT / "tests/images/lab-host", f"{PREFIX}/host:latest", weight=10)
if os.environ.get("LAB_DISTRIBUTION") == "ubuntu":
    HOST = dataclasses.replace(HOST, context=ROOT / "tests/images/lab-host-ubuntu", siblings=("lab-host",))
DEBIAN_12 = Image(
    "host-debian12",
    ROOT / "tests/images/lab-host-debian12",
    f"{PREFIX}/host-debian12:latest",
    siblings=("lab-host",),
)
# For the test of what is shipped.
WORLD = [
    Image(name, ROOT / "tests/images" / name, f"{PREFIX}/{name}:latest", siblings=siblings)
    for name, siblings in {"stock-machine": ("lab-host",), "internet": ()}.items()
]
IMAGES = {image.name: image for image in [*BASES, HOST, DEBIAN_12, *WORLD, *PRODUCTS, *STORES, *OPTIONAL]}

_print_lock = threading.Lock()


def say(text: str) -> None:
    """Print a line with the seconds since the start."""
    with _print_lock:
        print(f"  {time.monotonic() - STARTED:5.0f} s  {text}", flush=True)


def run(argv: list[str], **options: object) -> subprocess.CompletedProcess[bytes]:
    """Run a short command, with its error output in the exception."""
    done: subprocess.CompletedProcess[bytes] = subprocess.run(argv, capture_output=True, check=False, **options)  # type: ignore[call-overload]
    if done.returncode:
        raise Failure(f"{' '.join(argv[:4])}: {done.stderr.decode(errors='replace').strip()[-2000:]}")
    return done


def run_long(name: str, argv: list[str], stdin: bytes | None = None) -> None:
    """Run a long command with its output in a log, and say every 20 seconds where it is."""
    log = CACHE / "logs" / f"{re.sub('[^a-z0-9.]+', '-', name)}.log"
    log.parent.mkdir(parents=True, exist_ok=True)
    environment = {**os.environ, "DOCKER_BUILDKIT": "1", "BUILDKIT_PROGRESS": "plain", "DEBIAN_FRONTEND": "noninteractive"}
    began = time.monotonic()
    with log.open("wb") as output:
        process = subprocess.Popen(argv, stdin=subprocess.PIPE if stdin else subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, env=environment)
        if stdin and process.stdin:
            try:
                process.stdin.write(stdin)
                process.stdin.close()
            except BrokenPipeError:
                pass
        while True:
            try:
                code = process.wait(timeout=20)
                break
            except subprocess.TimeoutExpired:
                say(f"{name}: {step_of(log)}, {time.monotonic() - began:.0f} s")
    if code:
        tail = "\n".join(log.read_text(errors="replace").splitlines()[-25:])
        raise Failure(f"{name} could not be made (exit code {code}). The end of {log}:\n{tail}")


def step_of(log: pathlib.Path) -> str:
    """The build's present step, as far as its log tells."""
    steps = re.findall(r"^#\d+ \[(?:\S+ +)?(\d+/\d+)\] (.{1,60})", log.read_text(errors="replace"), re.MULTILINE)
    return f"step {steps[-1][0]} {steps[-1][1].rstrip()}" if steps else "working"


def files_of(folder: pathlib.Path) -> list[pathlib.Path]:
    """The files of a build context, in a stable order, without what .dockerignore names and what tools leave behind."""
    ignore = folder / ".dockerignore"
    lines = [line.strip() for line in (ignore.read_text().splitlines() if ignore.is_file() else [])]
    rules = [(line.startswith("!"), line.lstrip("!").strip("/").removeprefix("**/")) for line in lines if line and not line.startswith("#")]

    def ignored(path: str) -> bool:
        parts = path.split("/")
        if any(fnmatch.fnmatch(part, pattern) for part in parts for pattern in IGNORED):
            return True
        heads = ["/".join(parts[:length]) for length in range(1, len(parts) + 1)]
        verdict = False
        for keep, pattern in rules:
            # A pattern without a slash is taken to mean any depth: it then excludes more, never less, than Docker does.
            if any(fnmatch.fnmatch(head, pattern) for head in (heads if "/" in pattern else heads + parts)):
                verdict = not keep
        return verdict and path not in ("Dockerfile", ".dockerignore")

    found = []
    for directory, names, files in os.walk(folder):
        here = pathlib.Path(directory)
        names[:] = sorted(name for name in names if not any(fnmatch.fnmatch(name, pattern) for pattern in IGNORED))
        found += [here / name for name in sorted(files) if not ignored(str((here / name).relative_to(folder)))]
    return found


def is_executable(path: pathlib.Path) -> bool:
    """Whether the owner may run the file, which is all that Git stores of a mode."""
    return bool(path.stat().st_mode & 0o100)


def dockerfile_of(image: Image) -> str:
    """The image's Dockerfile, with the official bases replaced by the lab's own where those are used."""
    path = image.context / "Dockerfile"
    if not path.is_file():
        raise Failure(f"{path.relative_to(ROOT)} is missing: image {image.name} can't be built.")

    def replace(match: re.Match[str]) -> str:
        named = IMAGES.get(match[2])
        return f"{match[1]}{named.tag if named else match[2]}"

    return re.sub(r"(?mi)^(FROM\s+(?:--\S+\s+)?|COPY\s+--from=)(\S+)", replace, path.read_text())


def plan(image: Image, ids: dict[str, str]) -> str:
    """The hash of all that goes into an image: its files, its Dockerfile, and the images below."""
    digest = hashlib.sha256()
    digest.update(dockerfile_of(image).encode())
    for name, path in image.files().items():
        digest.update(f"\0{name}\0{0o111 & ~image.umask if is_executable(path) else 0:o}\0".encode())
        digest.update(path.read_bytes())
    for name in needs_of(image):
        digest.update(ids.get(IMAGES[name].tag, "").encode())
    if image.name in SUITES:
        for path in certificates():
            digest.update(path.read_bytes())
    return digest.hexdigest()[:16]


def needs_of(image: Image) -> list[str]:
    """The bases an image is built from."""
    names = re.findall(r"(?mi)^(?:FROM\s+(?:--\S+\s+)?|COPY\s+--from=)(\S+)", (image.context / "Dockerfile").read_text())
    return sorted({name for name in names if name in IMAGES and name != image.name})


def certificates() -> list[pathlib.Path]:
    """This machine's own certificate authorities."""
    return sorted(CERTIFICATES.glob("**/*.crt")) if CERTIFICATES.is_dir() else []


def inspect(tags: list[str]) -> dict[str, tuple[str, str]]:
    """Id and inputs of the images that are there, by tag."""
    listing = run(["docker", "image", "ls", "--no-trunc", "--format", "{{.Repository}}:{{.Tag}} {{.ID}}"]).stdout.decode()
    present = dict(line.split() for line in listing.splitlines())
    tags = [tag for tag in tags if tag in present]
    if not tags:
        return {}
    found = json.loads(run(["docker", "image", "inspect", *tags]).stdout)
    return {tag: (item["Id"], (item["Config"].get("Labels") or {}).get(LABEL, "")) for tag, item in zip(tags, found, strict=True)}


def context_of(image: Image) -> bytes:
    """The build context as a tar archive, the same for the same files."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:

        def add(name: str, content: bytes, mode: int = 0o644) -> None:
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), mode
            archive.addfile(member, io.BytesIO(content))

        def add_folder(name: str) -> None:
            member = tarfile.TarInfo(name)
            member.type, member.mode = tarfile.DIRTYPE, 0o777 & ~image.umask
            archive.addfile(member)

        files = {name: path for name, path in image.files().items() if path.name not in ("Dockerfile", ".dockerignore")}
        for folder in sorted({parent for name in files for parent in pathlib.PurePath(name).parents if parent.name}):
            add_folder(str(folder))
        for name, path in files.items():
            add(name, path.read_bytes(), (0o777 if is_executable(path) else 0o666) & ~image.umask)
        add("Dockerfile", dockerfile_of(image).encode())
        if image.name in SUITES:
            add_folder("certificates")
            for path in certificates():
                add(f"certificates/{path.name}", path.read_bytes())
            add("base.tar", bootstrap(SUITES[image.name]).read_bytes())
        if MICROMAMBA and "COPY micromamba" in dockerfile_of(image):
            add("micromamba", pathlib.Path(MICROMAMBA).read_bytes(), 0o755)
    return buffer.getvalue()


def bootstrap(suite: str) -> pathlib.Path:
    """A minimal Debian root filesystem."""
    target = CACHE / f"{suite}.tar"
    if not target.is_file():
        partial = CACHE / f"{suite}.partial.tar"
        partial.unlink(missing_ok=True)
        keyring = pathlib.Path(os.environ.get("LAB_DEBIAN_KEYRING", "/usr/share/keyrings/debian-archive-keyring.gpg"))
        mirror = os.environ.get("LAB_DEBIAN_MIRROR", "http://deb.debian.org/debian")
        argv = ["mmdebstrap", "--variant=minbase", "--include=ca-certificates", f"--keyring={keyring}"]
        argv += ['--aptopt=Acquire::Retries "5"']
        argv += [f"--dpkgopt=path-exclude=/usr/share/{folder}/*" for folder in ("doc", "info", "locale", "man")]
        argv += ["--dpkgopt=path-include=/usr/share/doc/*/copyright", suite, str(partial), mirror]
        if os.geteuid():
            # Without root, mmdebstrap needs user namespaces, which many machines restrict. The file stays the user's.
            say(f"debian:{suite}-slim: running mmdebstrap with sudo")
            partial.touch()
            argv = ["sudo", f"--preserve-env={','.join(PROXIES)}", *argv]
        run_long(f"Debian {suite} root filesystem", argv)
        partial.rename(target)
    return target


def build(image: Image, inputs: str) -> None:
    """Build an image, or pull an official one."""
    began = time.monotonic()
    if image.pulled:
        say(f"{image.name}: pulling")
        run_long(image.name, ["docker", "pull", image.tag])
        return
    say(f"{image.name}: building")
    argv = ["docker", "build", "--network=host", f"--tag={image.tag}", f"--label={LABEL}={inputs}"]
    for name in PROXIES:
        if os.environ.get(name):
            argv.append(f"--build-arg={name}")
    run_long(image.name, [*argv, "-"], context_of(image))
    say(f"{image.name}: built in {time.monotonic() - began:.0f} s")


def publish(image: Image, image_id: str) -> dict[str, str]:
    """Put an image into an OCI layout, so that its digest is known and stays, and say where it is."""
    record = CACHE / image.name / "published.json"
    layout = record.parent / "layout"
    if record.is_file():
        known: dict[str, str] = json.loads(record.read_text())
        if known.get("image_id") == image_id and layout.is_dir():
            return known
    shutil.rmtree(record.parent, ignore_errors=True)
    record.parent.mkdir(parents=True)
    tag = image_id.removeprefix("sha256:")[:12]
    # By way of a file: newer engines refuse what the skopeo of Debian 12 and Ubuntu 24.04 asks them. The digest is the same.
    archive = record.parent / "image.tar"
    run_long(f"{image.name} archive", ["docker", "save", f"--output={archive}", image.tag])
    run_long(f"{image.name} layout", ["skopeo", "copy", "--quiet", "--dest-compress-format=zstd", f"docker-archive:{archive}", f"oci:{layout}:{tag}"])
    archive.unlink()
    digest = json.loads((layout / "index.json").read_text())["manifests"][0]["digest"]
    known = {"image_id": image_id, "tag": tag, "digest": digest, "source": f"oci:{layout}:{tag}"}
    temporary = record.with_suffix(".partial")
    temporary.write_text(json.dumps(known))
    temporary.rename(record)
    return known


def write_facts(published: dict[str, dict[str, str]]) -> None:
    """Write the inventory's image variables."""
    lines = ["---", "# Made by tools/images.py: the images by digest, and where the registry gets them from.", "platform_images:"]
    lines += [f'  {name}: "{REGISTRY}/{name}@{known["digest"]}"' for name, known in sorted(published.items())]
    lines.append("registry_images:")
    for name, known in sorted(published.items()):
        lines += [f"  - name: {name}", f'    tag: "{known["tag"]}"', f'    digest: "{known["digest"]}"', f'    source: "{known["source"]}"']
    text = "\n".join(lines) + "\n"
    if not FACTS.is_file() or FACTS.read_text() != text:
        FACTS.parent.mkdir(parents=True, exist_ok=True)
        temporary = FACTS.with_suffix(".partial")
        temporary.write_text(text)
        temporary.rename(FACTS)
        say(f"wrote {FACTS.relative_to(ROOT)}: {', '.join(sorted(published))}")


def make(wanted: list[Image]) -> dict[str, dict[str, str]]:
    """Build what is needed, two at a time, the heaviest first. Returns what `publish` says of each."""
    todo: dict[str, Image] = {}

    def add(image: Image) -> None:
        if image.name in todo:
            return
        dockerfile_of(image)
        image.needs = [] if image.pulled else needs_of(image)
        for name in image.needs:
            add(IMAGES[name])
            IMAGES[name].weight = max(IMAGES[name].weight, image.weight + 1)
        todo[image.name] = image

    for image in wanted:
        add(image)
    ids: dict[str, str] = {}
    published: dict[str, dict[str, str]] = {}
    running: dict[concurrent.futures.Future[None], Image] = {}
    ready: set[str] = set()

    def one(image: Image) -> None:
        # Two processes may ask for the same image.
        with (CACHE / f"{image.name}.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            image_id, label = inspect([image.tag]).get(image.tag, ("", ""))
            image.inputs = "" if image.pulled else plan(image, ids)
            if not image_id or (label != image.inputs and not image.pulled):
                build(image, image.inputs)
                image_id = inspect([image.tag])[image.tag][0]
            ids[image.tag] = image_id
            if image.published:
                published[image.name] = publish(image, image_id)

    with concurrent.futures.ThreadPoolExecutor(max_workers=2) as pool:
        waiting = dict(todo)
        try:
            while waiting or running:
                startable = sorted((i for i in waiting.values() if ready.issuperset(i.needs)), key=lambda i: -i.weight)
                for image in startable[: 2 - len(running)]:
                    running[pool.submit(one, waiting.pop(image.name))] = image
                done, _ = concurrent.futures.wait(running, return_when=concurrent.futures.FIRST_COMPLETED)
                for future in done:
                    ready.add(running.pop(future).name)
                    future.result()
        except BaseException:
            pool.shutdown(wait=False, cancel_futures=True)
            raise
    return published


def record(published: dict[str, dict[str, str]], partial: bool) -> None:
    """Write images.yml. After a ``partial`` build, it also has the images that were built before."""
    if partial:
        for image in PRODUCTS:
            file = CACHE / image.name / "published.json"
            if image.name not in published and file.is_file():
                published[image.name] = json.loads(file.read_text())
    if published:
        write_facts(published)


def remove() -> None:
    """Remove the images made here, and the folders of their layouts."""
    made = run(["docker", "image", "ls", "--quiet", "--filter", f"label={LABEL}"]).stdout.decode().split()
    if made:
        subprocess.run(["docker", "image", "rm", "--force", *sorted(set(made))], check=False, stdout=subprocess.DEVNULL)
        subprocess.run(["docker", "image", "prune", "--force", "--filter", f"label={LABEL}"], check=False, stdout=subprocess.DEVNULL)
    shutil.rmtree(CACHE, ignore_errors=True)
    FACTS.unlink(missing_ok=True)


def main(arguments: list[str]) -> int:
    """Dispatch the command line."""
    names = arguments[1:] if arguments == ["remove"] or arguments[:1] == ["--json"] else arguments
    unknown = [name for name in names if name not in IMAGES]
    if unknown:
        print(f"{', '.join(unknown)}: no such image. There are: {', '.join(IMAGES)}", file=sys.stderr)
        return 2
    try:
        CACHE.mkdir(parents=True, exist_ok=True)
        # The lock ends with the process.
        fcntl.flock(os.open(CACHE, os.O_RDONLY), fcntl.LOCK_EX if arguments == ["remove"] else fcntl.LOCK_SH)
        if arguments == ["remove"]:
            remove()
        elif arguments[:1] == ["--json"]:
            with contextlib.redirect_stdout(sys.stderr):
                published = make([IMAGES[name] for name in names])
            print(json.dumps(published))
        else:
            record(make([IMAGES[name] for name in arguments] or [HOST, *PRODUCTS]), partial=bool(arguments))
    except Failure as failure:
        print(f"\n{failure}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nInterrupted. Run it again to go on.", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
