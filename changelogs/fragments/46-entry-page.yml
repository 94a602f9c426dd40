---
minor_changes:
  - prometheus - with ``platform_dashboards``, port 9096 serves the entry page, Prometheus, alerts, logs and traces behind one login.
    Viewers can read alerts there. ``prometheus_portal_port`` changes the port.
  - prometheus - the entry page shows applications and databases, links to their logs and traces, and finds a request by its id.
  - prometheus - ``prometheus_grafana_image`` runs Grafana behind that login. It has not been tested with a real Grafana.
  - corrente - ``open`` also takes ``logs``, ``traces`` and ``grafana``.
