---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before Prometheus: a host without one would raise an alert.
- name: Provide an exporter on each host
  ansible.builtin.import_tasks: service.yml
  vars: {service: prometheus, service_tasks: exporter, tier: exporter}
  when: inventory_hostname in handed.changed and groups['prometheus'] | default([]) | length > 0

- name: Provide Prometheus and Alertmanager
  ansible.builtin.import_tasks: service.yml
  vars: {service: prometheus}
  when: "'prometheus' in group_names"
