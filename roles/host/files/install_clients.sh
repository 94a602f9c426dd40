# shellcheck shell=sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs the requirements on standard input into a directory named after them, and puts it first on the path of the system's Python.
# Prints "changed" if it did anything. An interrupted run leaves the previous directory in use.
set -eu
umask 022
requirements=$(cat)
python=/usr/bin/python3
home=/opt/platform-clients/$({ printf '%s\n' "$requirements"; $python -c 'import sys; print(sys.version_info[:2])'; } | sha256sum | cut -c1-16)
link=$($python -c 'import site; print(site.getsitepackages()[0])')/platform-clients.pth
line="import sys; sys.path.insert(0, '$home')"
if [ ! -d "$home" ]; then
  rm -rf "$home.new"
  mkdir -p "$home.new"
  printf '%s\n' "$requirements" >"$home.new/requirements.txt"
  $python -m pip install --quiet --no-cache-dir --require-hashes --only-binary=:all: --target="$home.new" --requirement="$home.new/requirements.txt" >&2
  sync --file-system "$home.new"
  mv "$home.new" "$home"
  echo changed
fi
if [ "$(cat "$link" 2>/dev/null)" != "$line" ]; then
  mkdir -p "${link%/*}"
  echo "$line" >"$link.new"
  sync "$link.new"
  mv "$link.new" "$link"
  echo changed
fi
