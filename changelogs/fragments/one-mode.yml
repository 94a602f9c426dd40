---
removed_features:
  - >-
    ``platform_alert_routing: false``. Remove that line. If routing was off, Prometheus and Alertmanager restart once,
    and several Alertmanagers join each other on port 9094. ``true`` is still accepted.
minor_changes:
  - >-
    ``init`` always writes the short ``main.yml``, and the settings of SSH into ``hosts.yml``. ``--minimal`` still leaves
    out the workflows and the playbooks for AWX.
