---
argument_specs:
  main:
    short_description: Run Prometheus and Alertmanager for the platform
    description:
      - Installs the distribution's C(prometheus) and C(prometheus-alertmanager) with TLS and a password, as confined services, and has the platform's
        members scraped.
      - Supports check mode and diff mode, also on a bare host.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      prometheus_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(platform_prometheus_username) at Prometheus and Alertmanager; at most 72 bytes.
      prometheus_retention_days:
        type: int
        default: 15
        description: Days that measurements are kept.
      prometheus_retention_size:
        type: str
        default: 2GB
        description: Disk space that measurements may take, with a suffix MB or GB; the oldest go first.
      prometheus_memory_max:
        type: str
        default: 512M
        description: Memory that Prometheus may take, with a suffix K, M or G. Alertmanager has 128 MiB. The default is less on a small host.
      prometheus_channels:
        type: list
        elements: dict
        default: []
        description: Where alerts go by severity, beside the channels of C(platform_alert_*).
        options:
          name: {type: str, required: true, description: "Letters, digits and . _ -"}
          email: {type: list, elements: str, description: E-mail addresses. The server is C(platform_alert_smtp_host).}
          chat: {type: str, no_log: true, description: URL of a Slack-compatible webhook.}
          ntfy: {type: str, no_log: true, description: URL of a topic on ntfy 2.10 or newer.}
          ntfy_token: {type: str, no_log: true, description: Access token for that topic.}
          pagerduty: {type: str, no_log: true, description: Routing key of an integration of PagerDuty's Events API v2.}
          pagerduty_url: {type: str, description: "Another endpoint of that API, such as that of the EU region."}
          webhook: {type: str, no_log: true, description: URL that gets Alertmanager's JSON.}
          rollouts: {type: bool, description: Whether it also gets the start and the result of each rollout. PagerDuty does not.}
          severities:
            type: list
            elements: str
            choices: [critical, warning, info]
            description: What the channel gets. By default V(critical) and V(warning).
      prometheus_heartbeat_url:
        type: str
        default: ""
        no_log: true
        description: URL of a dead man's switch outside the platform, which gets a POST every minute.
      prometheus_portal_port:
        type: int
        default: 9096
        description: Port of the entry page.
      prometheus_grafana_image:
        type: str
        default: ""
        description: An image of Grafana. With C(platform_dashboards) it runs behind the entry page.
      prometheus_grafana_memory_mib:
        type: int
        default: 512
        description: Memory limit of that Grafana.
      prometheus_grafana_plugins:
        type: list
        elements: str
        default: []
        description: Plugins that it downloads when it starts, each as C(id@version).
      prometheus_oncall_people:
        type: list
        elements: dict
        default: []
        description: The people of the on-call rotation, in the order of their shifts.
        options:
          name: {type: str, required: true, description: "Letters, digits and . _ -"}
          email: {type: list, elements: str, description: E-mail addresses. The server is C(platform_alert_smtp_host).}
          chat: {type: str, no_log: true, description: URL of a Slack-compatible webhook.}
          ntfy: {type: str, no_log: true, description: URL of a topic on ntfy 2.10 or newer.}
          ntfy_token: {type: str, no_log: true, description: Access token for that topic.}
          pagerduty: {type: str, no_log: true, description: Routing key of an integration of PagerDuty's Events API v2.}
          pagerduty_url: {type: str, description: "Another endpoint of that API, such as that of the EU region."}
          webhook: {type: str, no_log: true, description: URL that gets Alertmanager's JSON.}
      prometheus_oncall_start:
        type: str
        default: "2026-01-05 09:00"
        description: When a shift of the first person begins. All handovers are at this local time.
      prometheus_oncall_shift_days:
        type: int
        default: 7
        description: Days of a shift.
      prometheus_oncall_time_zone:
        type: str
        default: "{{ platform_time_zone }}"
        description: Time zone of the handovers and the overrides.
      prometheus_oncall_overrides:
        type: list
        elements: dict
        default: []
        description: Periods in which somebody else is on call. If they overlap, the later entry counts.
        options:
          person: {type: str, required: true, description: A name in O(prometheus_oncall_people).}
          from: {type: str, required: true, description: "Beginning, such as V(2026-12-24 18:00)."}
          until: {type: str, required: true, description: End.}
      prometheus_oncall_escalation_minutes:
        type: list
        elements: float
        default: [15, 30]
        description: Minutes after which an unacknowledged page goes to the next person of the rotation, and to the one after. An empty list never escalates.
      prometheus_oncall_alerts:
        type: list
        elements: str
        default: [MemberDown]
        description: Alerts that page although they are not critical.
      prometheus_uptime_objective:
        type: float
        default: 99.9
        description: Uptime objective of each application, in percent over 30 days. Used with C(platform_uptime).
      prometheus_uptime_objectives:
        type: dict
        default: {}
        description: Other objectives, by application.
      prometheus_uptime_address:
        type: str
        default: platform_vip, or an edge host if that address is local
        description: Where the uptime probes connect, with an optional port. Name your public address to include what is in front of the edge.
