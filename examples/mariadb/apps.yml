---
# SPDX-License-Identifier: GPL-3.0-or-later
# An application with `uses: [mariadb]` finds it at mariadb:3306.
platform_apps:
  mariadb:
    # Or `image: mariadb:11.8`, with MARIADB_RANDOM_ROOT_PASSWORD: "1" in env.
    build: mariadb
    hosts: app
    stateful: true
    ports: [3306]
    memory_mib: 512
    allow_root: true
    read_only: false
    volumes: {data: /var/lib/mysql}
    # Read only at the first start.
    env: {MARIADB_DATABASE: shop, MARIADB_USER: shop}
    secrets: {MARIADB_PASSWORD: "{{ vault_mariadb_password }}"}
