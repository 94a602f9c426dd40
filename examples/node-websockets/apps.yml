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
      # All users of Redis have the same channels, so give yours names of their own.
      redis: {database: chat, channels: shared}
    env:
      REDIS_URL: ${redis.url}
