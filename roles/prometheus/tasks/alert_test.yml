---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Send a test alert through each channel
  novacorrente.platform.alert_test:
    url: "{{ __prometheus_alertmanager_url }}"
    only: "{{ __prometheus_test_only }}"
  register: __prometheus_tested

- name: Show the outcomes
  ansible.builtin.debug:
    msg: "{{ __prometheus_tested.outcomes }}"
