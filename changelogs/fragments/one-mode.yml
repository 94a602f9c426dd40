---
breaking_changes:
  - >-
    The defaults are now ``platform_security_profile: standard``, ``platform_ssh_tunnel: true`` and
    ``redis_separate_databases: true``. ``platform_canary_requests`` is 20 also if you set a wait, so set it to 0 for
    the full waits. On a running platform, a run stops before any change and prints the lines that keep its values.
    A recovery on empty hosts with Redis needs ``redis_separate_databases`` in the inventory.
  - >-
    In a tier's ``update.refused``, the wording ``KEY with a`` no longer matches. Word the difference as the plan does.
  - >-
    A PostgreSQL outside the platform needs the option ``ca`` in ``uses``, and a volume of an application with several
    hosts needs ``per_host: true``. The errors name the other ways.
removed_features:
  - >-
    ``platform_derive_settings: false``. Remove that line, and add those that the first run prints. ``true`` is still
    accepted. A tier with one member needs no accepted risk, and an edge needs no ``platform_vip``.
  - >-
    ``platform_postgresql: false``. The group ``postgresql`` always gets PostgreSQL, so rename one that has your own
    servers. Until then, the upgrade is refused. ``true`` is still accepted.
  - >-
    ``corrente grow`` no longer removes the settings that ``init`` wrote before 0.5.0. Afterwards, remove
    ``probe_address``, ``prometheus_uptime_address``, and what ``SETTING_SUPERSEDED`` names.
  - >-
    ``platform_alert_routing: false``. Remove that line. If routing was off, Prometheus and Alertmanager restart once,
    and several Alertmanagers join each other on port 9094. ``true`` is still accepted.
