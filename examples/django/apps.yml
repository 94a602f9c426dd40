---
# SPDX-License-Identifier: GPL-3.0-or-later
platform_apps:
  shop:
    image: "{{ platform_images.shop }}"
    hosts: app
    port: 8000
    health: /notes
    routes: [{host: "django.{{ platform_domain }}"}]
    probe: [/notes]
    before_deploy: django-admin migrate --no-input
    # The worker names the same databases, so both have the same rows and queues.
    uses: &shop_uses
      postgresql: {database: shop}
      # Celery's channels have the number of the database in their names.
      redis: {database: shop, channels: shared}
    env: &shop_env
      SITE_HOST: "django.{{ platform_domain }}"
      DATABASE_URL: ${postgresql.url}
      CELERY_BROKER_URL: ${redis.url}
    secrets: &shop_secrets
      SECRET_KEY: "{{ vault_shop_secret_key }}"

  shop-worker:
    image: "{{ platform_images.shop }}"
    hosts: app
    # After the migration.
    order: 1
    command: celery --app shop.tasks worker --concurrency 1
    uses: *shop_uses
    env: *shop_env
    secrets: *shop_secrets
