#!/usr/bin/env bash
# SPDX-License-Identifier: GPL-3.0-or-later
# Puts the programs that only long tests and tests with servers need into .venv/bin. Those from conda-forge need micromamba; without it the tests use
# what the machine has.
set -euo pipefail
cd "$(dirname "$0")/.."
prefix=$PWD/.cache/programs

export UV_CACHE_DIR=$PWD/.cache/uv UV_SYSTEM_CERTS=1 UV_TOOL_DIR=$prefix/python UV_TOOL_BIN_DIR=$prefix/python/bin
.venv/bin/uv tool install --quiet zizmor==1.33.1
ln -sf "$UV_TOOL_BIN_DIR/zizmor" .venv/bin/

command -v micromamba >/dev/null || exit 0
packages=(actionlint=1.7.12 cosign=3.0.4 docker-compose=5.5.1 go-sops=3.13.1 osv-scanner=2.2.2 restic=0.18.1 shellcheck=0.11.0 syft=1.44.0)
if [ "$(cat "$prefix/conda/.stamp" 2>/dev/null)" != "${packages[*]}" ]; then
  rm -rf "$prefix/conda"
  micromamba create --quiet --yes --prefix "$prefix/conda" --override-channels --channel conda-forge "${packages[@]}"
  echo "${packages[*]}" >"$prefix/conda/.stamp"
fi
ln -sf "$prefix"/conda/bin/{actionlint,cosign,docker-compose,osv-scanner,restic,shellcheck,sops,syft} .venv/bin/
