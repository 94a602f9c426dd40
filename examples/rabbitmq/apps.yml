---
# SPDX-License-Identifier: GPL-3.0-or-later
# An application with `uses: [rabbitmq]` finds it at rabbitmq:5672.
platform_apps:
  rabbitmq:
    # Or `image: rabbitmq:4.1`.
    build: rabbitmq
    hosts: app
    stateful: true
    ports: [5672]
    memory_mib: 512
    allow_root: true
    read_only: false
    volumes: {data: /var/lib/rabbitmq}
    files:
      # RabbitMQ may take the host's memory for its own.
      /etc/rabbitmq/conf.d/05-memory.conf: |
        vm_memory_high_watermark.absolute = 320MiB
    # Read only at the first start.
    env: {RABBITMQ_DEFAULT_USER: shop}
    secrets: {RABBITMQ_DEFAULT_PASS: "{{ vault_rabbitmq_password }}"}
