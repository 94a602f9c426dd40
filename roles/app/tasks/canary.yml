---
# The proxies beside the members count their answers, so the application needs no metrics of its own.
- name: Compare the canary with the other members
  module_defaults:
    novacorrente.platform.app_gate:
      canary: true
      min_healthy_time: "{{ platform_canary_seconds }}"
      healthy_deadline: "{{ [platform_canary_patience | int, platform_canary_seconds | int + 1] | max }}"
      phase: after
      target: "{{ inventory_hostname }}"
  block:
    - name: Watch the canary
      ansible.builtin.import_tasks: gate.yml
