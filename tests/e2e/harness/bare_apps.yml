---
# SPDX-License-Identifier: GPL-3.0-or-later
# The applications of bare.py. Their program opens a store only when a request asks for it.
platform_apps:
  api:
    image: "{{ platform_images.notes }}"
    hosts: api
    port: 8000
    host_port: 8001
    health: /health
    routes: [/]
    probe: [/notes]
    timeout_seconds: 15
    uses: [mongodb, redis]
    env:
      <<: &unused
        NEO4J_URL: bolt://localhost
        NEO4J_USER: unused
        NEO4J_PASSWORD: unused
        MINIO_ENDPOINT: localhost
        MINIO_ACCESS_KEY: unused
        MINIO_SECRET_KEY: unused
      MONGODB_URL: ${mongodb.url}
      MONGODB_DATABASE: ${mongodb.database}
      REDIS_URL: ${redis.url}

  scheduler:
    image: "{{ platform_images.notes }}"
    hosts: scheduler
    health_command: [bash, -c, </dev/tcp/127.0.0.1/8000]
    env:
      <<: *unused
      MONGODB_URL: mongodb://localhost
      MONGODB_DATABASE: unused
      REDIS_URL: redis://localhost
