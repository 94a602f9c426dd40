# shellcheck shell=sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Prints the packages of docker-ce that the host needs no more. A plugin may be there without its package.
[ "$(dpkg-query --show --showformat='${db:Status-Status}' docker-ce)" = installed ] || exit 0
echo docker-ce
for plugin in buildx compose; do
  if docker "$plugin" version >/dev/null; then echo "docker-$plugin-plugin"; fi
done
