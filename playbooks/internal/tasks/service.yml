---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs `service_tasks` of the role `service`. With service_told_later the run goes on after a failure, and close.yml reports it.
- name: Provide the service
  block:
    - name: Provide the service on the host
      ansible.builtin.include_role: {name: "novacorrente.platform.{{ service }}", tasks_from: "{{ service_tasks | default('main') }}",
                                     rolespec_validate: "{{ validate_checked is undefined }}"}
  rescue:
    - name: Record what went wrong
      novacorrente.platform._rollout_run: {do: rescue, what: "{{ tier }} on {{ inventory_hostname }}"}
      failed_when: not service_told_later | default(false)
