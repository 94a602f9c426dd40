---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provide what the tiers need
  vars: {service_told_later: true, tier: "{{ service | default('') }}"}
  block:
    - name: Set up the host
      when: inventory_hostname in handed.systems
      block:
        - name: Configure the operating system and Docker
          ansible.builtin.include_role: {name: "novacorrente.platform.{{ service }}", rolespec_validate: false}
          loop: "{{ ['host', 'docker'] if inventory_hostname in handed.machines else ['host'] }}"
          loop_control: {loop_var: service}

        - name: Check that containers work on the host
          ansible.builtin.include_role:
            {name: novacorrente.platform.host, tasks_from: containers.yml, rolespec_validate: false}
          when: inventory_hostname in handed.machines
      rescue:
        # The plan then does not take it for a host that cannot be reached.
        - name: Record that the host has answered
          ansible.builtin.set_fact: {__rollout_failed: true}

        - name: Leave the host out of the run
          ansible.builtin.fail:
            msg: "The task `{{ ansible_failed_task.name }}` has failed on {{ inventory_hostname }}. Its error is above."

    - name: Provide the image registry
      ansible.builtin.import_tasks: service.yml
      vars: {service: registry}
      when: "'registry' in group_names"

    - name: Provide monitoring
      when: handed.monitors
      block:
        - name: Install its packages in one call on a new host
          ansible.builtin.import_tasks: packages_rest.yml

        - name: Provide its services
          ansible.builtin.include_tasks: monitoring.yml
