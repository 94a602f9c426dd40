#!/usr/bin/env bash
# SPDX-License-Identifier: GPL-3.0-or-later
# Chooses how the lab runs the example, by a link in its inventory: tools/lab-example.sh [apps|roles]
#   apps    as the entries of examples/pipeline, which replace the roles of the same names
#   roles   on the deprecated roles
# Without a word the lab stays as it is, and a new one gets apps. After a change, `make lab` replaces the hosts.
set -euo pipefail
cd "$(dirname "$0")/../inventories/lab"
entries=group_vars/all/apps.yml

# A lab that was converged without the link, or has an apps.yml of its own, runs the roles.
current=apps
if [ ! -L "$entries" ] && { [ -L roles.yml ] || [ -e pki/ca.crt ] || [ -e "$entries" ]; }; then current=roles; fi
wanted=${1:-$current}

case $wanted in
  apps)
    if [ -e "$entries" ] && [ ! -L "$entries" ]; then
      echo "inventories/lab/$entries is in the way. Move its entries to examples/pipeline/apps.yml and delete it," \
        "or keep it with EXAMPLE=roles." >&2
      exit 1
    fi
    [ "$current" = apps ] || rm -f ../../.lab/id
    ln -sfn ../../../../examples/pipeline/apps.yml "$entries"
    rm -f roles.yml
    ;;
  roles)
    [ "$current" = roles ] || rm -f ../../.lab/id "$entries"
    ln -sfn ../../tests/e2e/deprecated_roles.yml roles.yml
    echo "  The example runs on the deprecated roles. EXAMPLE=apps replaces the hosts, and runs it as platform_apps."
    ;;
  *)
    echo "EXAMPLE is '$wanted'. Accepted is apps or roles." >&2
    exit 1
    ;;
esac
