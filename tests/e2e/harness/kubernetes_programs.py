# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of the lab's cluster. They come from conda-forge, and those that nobody packages are compiled from their Go modules."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess
import time
import typing as t

FOLDER = pathlib.Path(__file__).parents[3] / ".cache" / "kubernetes"
KUBERNETES = ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3"]
KEDA, METALLB, GATEWAY_API = "github.com/kedacore/keda/v2@v2.20.2", "go.universe.tf/metallb@v0.15.2", "sigs.k8s.io/gateway-api@v1.5.1"
PACKAGED = {"traefik": "3.7.1", "prometheus": "2.34.0"}
PROGRESS_SECONDS = 20


class Compiled(t.NamedTuple):
    """``minutes`` is the time of its first build on two cores, after those above it."""

    module: str
    package: str
    minutes: int


COMPILED = {
    "metrics-server": Compiled("sigs.k8s.io/metrics-server@v0.8.0", "./cmd/metrics-server", 3),
    "keda-operator": Compiled(KEDA, "./cmd/operator", 6),
    "keda-adapter": Compiled(KEDA, "./cmd/adapter", 1),
    # Only its firewall runs. kube-network-policies would need queues in nftables, which not every kernel has.
    "kube-router": Compiled("github.com/cloudnativelabs/kube-router/v2@v2.1.0", "./cmd/kube-router", 1),
    "metallb-controller": Compiled(METALLB, "./controller", 2),
    "metallb-speaker": Compiled(METALLB, "./speaker", 1),
}


def source(module: str) -> pathlib.Path:
    assert shutil.which("go"), "the Kubernetes lab needs Go 1.26 or newer"
    return pathlib.Path(json.loads(subprocess.check_output(["go", "mod", "download", "-json", module], timeout=600))["Dir"])


def kept(name: str) -> pathlib.Path:
    """Returns where a compiled program is kept. Another version has another place."""
    return FOLDER / COMPILED[name].module.rpartition("@")[2] / name


def build(name: str) -> None:
    """Compiles a program, and shows how far that is."""
    module, package, _minutes = COMPILED[name]
    began, unfinished = time.monotonic(), kept(name).with_suffix(".new")
    place = {"cwd": source(module), "env": {**os.environ, "CGO_ENABLED": "0", "GOWORK": "off"}, "text": True}
    print(f"  {name}: downloading its modules", flush=True)
    listed = subprocess.run(["go", "list", "-mod=readonly", "-deps", package], capture_output=True, **place)
    assert listed.returncode == 0, listed.stderr[-2000:]
    # Without optimization they compile in much less time. -v names each package that is not in Go's cache.
    flags = ["-v", "-mod=readonly", "-trimpath", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w"]
    lines, shown, most = [], began, len(listed.stdout.split())
    with subprocess.Popen(["go", "build", *flags, "-o", unfinished, package], stderr=subprocess.PIPE, **place) as go:
        for line in go.stderr:
            lines.append(line)
            if time.monotonic() - shown > PROGRESS_SECONDS:
                shown = time.monotonic()
                print(f"  {name}: {len(lines)} of at most {most} packages, {shown - began:.0f} s", flush=True)
    assert go.returncode == 0, "".join(lines[-30:])
    unfinished.rename(kept(name))
    print(f"  {name}: compiled in {time.monotonic() - began:.0f} s", flush=True)


def compile_missing(*names: str) -> None:
    """Compiles those that are not kept yet, and says first how long that takes."""
    missing = [name for name in COMPILED if name in names and not kept(name).exists()]
    if missing:
        minutes = sum(COMPILED[name].minutes for name in missing)
        print(f"Compiling {', '.join(missing)} takes about {minutes} minutes on two cores.")
        print("The programs are kept in .cache/kubernetes for later runs.", flush=True)
    for name in missing:
        build(name)


def path(name: str) -> pathlib.Path:
    """Installs the program on first use."""
    if name in COMPILED:
        compile_missing(name)
        return kept(name)
    prefix, packages = (FOLDER / name, [f"{name}={PACKAGED[name]}"]) if name in PACKAGED else (FOLDER / "conda", KUBERNETES)
    if not (prefix / "bin" / name).exists():
        assert shutil.which("micromamba"), "the Kubernetes lab needs micromamba"
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", prefix, "--channel", "conda-forge", *packages], check=True, timeout=1800)
    return prefix / "bin" / name
