# SPDX-License-Identifier: GPL-3.0-or-later
"""Miniflux as an entry of platform_apps: an unchanged application on PostgreSQL."""

FEEDS = {
    "hosts": "app",
    "port": 8080,
    "health": "/healthcheck",
    "routes": ["/v1"],
    "uses": {"postgresql": {"database": "feeds", "pooling": "transaction"}},
    "env": {
        # Its driver, lib/pq, needs this with transaction pooling.
        "DATABASE_URL": "${postgresql.url}?binary_parameters=yes",
        "LISTEN_ADDR": "0.0.0.0:8080",
        "CREATE_ADMIN": "1",
        "ADMIN_USERNAME": "reader",
        "DISABLE_SCHEDULER_SERVICE": "1",
    },
    "secrets": {"ADMIN_PASSWORD": "{{ vault_feeds_password }}"},
    "before_deploy": "miniflux -migrate",
}
