---
minor_changes:
  - prometheus - ``platform_observability`` turns on the parts below. Each has a switch of its own. New projects have them on.
  - prometheus - ``platform_alert_routing`` sends alerts by severity to e-mail, chat, ntfy, PagerDuty and webhooks. It adds an on-call rotation with
    escalation, a dead man's switch, and a cluster of Alertmanagers.
  - prometheus - ``platform_uptime`` measures each application against an objective, with burn-rate alerts and monthly reports.
  - prometheus - ``platform_service_metrics`` collects metrics of the databases, nginx, the pipeline, containers and hosts.
  - prometheus - ``platform_dashboards`` provides an overview page, and dashboards for Grafana.
  - healing - ``platform_self_healing`` restarts containers that stay unhealthy.
  - logstore - ``platform_central_logs`` keeps the logs of hosts and containers, and an audit trail.
  - app - ``platform_traces`` gives applications the variables of OpenTelemetry. The example's API and pipeline are instrumented.
  - Tier descriptors have the new keys ``collector``, ``healing`` and ``extras``.
  - The names ``healer``, ``healing``, ``logstore`` and ``shipper`` belong to the platform, and cannot name an application.
