---
# SPDX-License-Identifier: GPL-3.0-or-later
# The phase `rollout_phase` of the engine (plugins/plugin_utils/_rollout/engine.py): plan, roll or maintain.
- name: "Conduct the rollout: {{ rollout_phase | default('') }}"
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  # A turn notices a lost host itself. The play would go on without anything being reported or undone.
  ignore_unreachable: true
  # The hook `restored` may read the options of a restore.
  vars_files: [../vars/backup.yml]
  tasks:
    - name: Conduct the phase
      ansible.builtin.import_tasks: tasks/phase.yml
