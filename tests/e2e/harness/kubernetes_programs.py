# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of the lab's cluster. They come from conda-forge, and those that nobody packages are compiled from their Go modules."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess

FOLDER = pathlib.Path(__file__).parents[3] / ".cache" / "kubernetes"
KUBERNETES = ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3"]
KEDA, METALLB, GATEWAY_API = "github.com/kedacore/keda/v2@v2.20.2", "go.universe.tf/metallb@v0.15.2", "sigs.k8s.io/gateway-api@v1.5.1"
PACKAGED = {"traefik": "3.7.1", "prometheus": "2.34.0"}
COMPILED = {
    "metrics-server": ("sigs.k8s.io/metrics-server@v0.8.0", "./cmd/metrics-server"),
    # Only its firewall runs. kube-network-policies would need queues in nftables, which not every kernel has.
    "kube-router": ("github.com/cloudnativelabs/kube-router/v2@v2.1.0", "./cmd/kube-router"),
    "metallb-controller": (METALLB, "./controller"),
    "metallb-speaker": (METALLB, "./speaker"),
    "keda-operator": (KEDA, "./cmd/operator"),
    "keda-adapter": (KEDA, "./cmd/adapter"),
}


def source(module: str) -> pathlib.Path:
    assert shutil.which("go"), "the Kubernetes lab needs Go 1.26 or newer"
    return pathlib.Path(json.loads(subprocess.check_output(["go", "mod", "download", "-json", module], timeout=600))["Dir"])


def path(name: str) -> pathlib.Path:
    """Installs the program on first use."""
    if name in COMPILED:
        program, (module, package) = FOLDER / name, COMPILED[name]
        if not program.exists():
            # Without optimization they compile in much less time.
            command = ["go", "build", "-mod=readonly", "-trimpath", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w", "-o", program, package]
            subprocess.run(command, cwd=source(module), env={**os.environ, "CGO_ENABLED": "0", "GOWORK": "off"}, check=True, timeout=7200)
        return program
    prefix, packages = (FOLDER / name, [f"{name}={PACKAGED[name]}"]) if name in PACKAGED else (FOLDER / "conda", KUBERNETES)
    if not (prefix / "bin" / name).exists():
        assert shutil.which("micromamba"), "the Kubernetes lab needs micromamba"
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", prefix, "--channel", "conda-forge", *packages], check=True, timeout=1800)
    return prefix / "bin" / name
