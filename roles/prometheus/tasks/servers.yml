---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the Prometheus hosts, where a switch of platform_observability is on.
- name: Write the timer of the uptime reports and keep it running
  novacorrente.platform.files: "{{ __prometheus_app_trees.uptime }}"
  when: platform_uptime | bool

- name: Write the overview page and the dashboards
  novacorrente.platform.files: "{{ __prometheus_app_trees.dashboards }}"
  when: __prometheus_on.page

- name: Provide the proxy of the entry page
  ansible.builtin.include_role: {name: novacorrente.platform.prometheus_portal, rolespec_validate: false}
  when: platform_dashboards | bool

- name: Provide Grafana from its image
  ansible.builtin.include_role: {name: novacorrente.platform.prometheus_grafana, rolespec_validate: false}
  when: platform_dashboards | bool and prometheus_grafana_image | length > 0

- name: Provision the Grafana that is installed here
  novacorrente.platform.files:
    name: grafana
    tree: grafana
    group: grafana
    mode: "0640"
    reactions:
      - paths: [^/etc/grafana/]
        command: [systemctl, try-restart, grafana-server.service]
  when: platform_dashboards | bool and __prometheus_local.packages | default([]) | intersect(['grafana', 'grafana-enterprise']) | length > 0

- name: Provide the log store
  ansible.builtin.include_role: {name: novacorrente.platform.logstore}
  when: inventory_hostname in __platform_catalog.logstore.hosts | default([])
  vars: {tier: logstore}

- name: Provide the trace store
  ansible.builtin.include_role: {name: novacorrente.platform.tracestore, rolespec_validate: false}
  when: inventory_hostname in __platform_tracestore_hosts
  vars: {tier: tracestore}
