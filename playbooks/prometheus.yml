---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up Prometheus, Alertmanager and an exporter on each host. It is part of `site.yml`, and does nothing without the group `prometheus`.
#   ansible-playbook playbooks/prometheus.yml -i inventories/prod

# Exporters first: a host without one would raise an alert.
- name: Provide an exporter on each host
  import_playbook: internal/provide.yml
  vars:
    service: prometheus
    service_hosts: "{{ lookup('novacorrente.platform._hosts', 'names') if groups['prometheus'] | default([]) else [] }}"
    service_tasks: exporter.yml
    tier: exporter

- name: Provide Prometheus and Alertmanager
  import_playbook: internal/provide.yml
  vars: {service: prometheus}
