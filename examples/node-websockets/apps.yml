---
# SPDX-License-Identifier: GPL-3.0-or-later
platform_apps:
  chat:
    image: "{{ platform_images.chat }}"
    hosts: app
    port: 3000
    routes: [{host: "node.{{ platform_domain }}"}]
    # How long a release waits for open WebSockets.
    drain_seconds: 5
    uses:
      redis: {database: chat}
    env:
      REDIS_URL: ${redis.url}
