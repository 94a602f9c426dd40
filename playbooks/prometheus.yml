---
# SPDX-License-Identifier: GPL-3.0-or-later
# First what is measured: a host without an exporter would be told of.
- name: Provide an exporter on each host
  import_playbook: internal/service.yml
  vars:
    service: prometheus
    service_hosts: "{{ lookup('novacorrente.platform.hosts', 'changed names') if groups['prometheus'] | default([]) else [] }}"
    service_tasks: exporter.yml
    tier: exporter

- name: Provide Prometheus and Alertmanager
  import_playbook: internal/service.yml
  vars: {service: prometheus}
