---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Send a test alert through each channel
  novacorrente.platform._alert_test:
    url: "{{ __prometheus_alertmanager_url }}"
    only: "{{ __prometheus_test_only }}"
  register: __prometheus_tested
  ignore_unreachable: true

- name: Show the outcomes
  ansible.builtin.debug:
    msg: "{{ __prometheus_tested.outcomes | default(inventory_hostname ~ ' does not answer, and was not tested.') }}"

- name: Fail if no Alertmanager was tested
  ansible.builtin.fail:
    msg: No host of the group prometheus answers, so no alert can be sent.
  when: >-
    __prometheus_tested is unreachable
    and groups['prometheus'] | map('extract', hostvars, '__prometheus_tested') | select('defined')
        | reject('unreachable') | length == 0
