# shellcheck shell=sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Copies the programs of the image $1 into a directory named after it, and links them into /usr/local. Prints "changed" if it did anything.
# An interrupted run leaves the previous programs in use.
set -eu
umask 022
home=/opt/platform-restic/$(printf '%s' "$1" | sha256sum | cut -c1-16)
if [ ! -d "$home" ]; then
  rm -rf "$home.new"
  mkdir -p "$home.new"
  container=$(docker create --quiet "$1")
  trap 'docker rm "$container" >/dev/null' EXIT
  docker cp "$container:/programs/." "$home.new" >&2
  "$home.new/restic" version >&2
  sync --file-system "$home.new"
  mv "$home.new" "$home"
fi
getent passwd restic-rest-server >/dev/null || useradd --system --user-group --home-dir /nonexistent --shell /usr/sbin/nologin restic-rest-server
if [ "$(readlink /usr/local/bin/restic)" != "$home/restic" ]; then
  install -D --mode=0644 "$home/restic-rest-server.service" /usr/local/lib/systemd/system/restic-rest-server.service
  ln -sf "$home/restic-rest-server" "$home/rclone" /usr/local/bin/
  systemctl daemon-reload
  systemctl try-restart restic-rest-server.service
  # Last, because the next run takes this link as the sign that all is done.
  ln -sf "$home/restic" /usr/local/bin/
  echo changed
fi
