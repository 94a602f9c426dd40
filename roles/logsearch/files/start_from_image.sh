# shellcheck shell=sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Copies the path $3 of the image $2 into /opt/$1/current, and restarts the service $1.
# An interrupted run, or an image that cannot be pulled, leaves the previous program in use.
set -eu
umask 022
mkdir -p "/opt/$1"
cd "/opt/$1"
version=$(printf '%s' "$2" | sha256sum | cut -c1-16)
if [ ! -d "$version" ]; then
  rm -rf new
  mkdir new
  container=$(docker create --quiet "$2")
  trap 'docker rm --volumes "$container" >/dev/null' EXIT
  docker cp "$container:$3" new/
  chmod -R a+rX,go-w,ug-s new
  find new -exec sync {} +
  mv new "$version"
fi
ln -sfn "$version" current
systemctl daemon-reload
systemctl enable "$1.service"
systemctl restart "$1.service"
sleep 2
if ! systemctl is-active --quiet "$1.service"; then
  journalctl --unit "$1.service" --lines 10 --output cat >&2
  exit 1
fi
# For the module release_images.
printf '%s' "$2" >"$version/.image.new"
mv "$version/.image.new" "$version/.image"
for old in *; do
  if [ "$old" != current ] && [ "$old" != "$version" ]; then
    # What is half removed must not look like a version.
    rm -rf .old
    mv "$old" .old
    rm -rf .old
  fi
done
