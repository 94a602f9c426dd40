---
removed_features:
  - >-
    ``platform_alert_routing: false``. Remove that line. If routing was off, Prometheus and Alertmanager restart once,
    and several Alertmanagers join each other on port 9094. ``true`` is still accepted.
