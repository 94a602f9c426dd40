---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the steps that the engine gives (plugins/plugin_utils/_rollout/turns/release.py). After a failure it gives others.
- name: Run the steps
  block:
    - name: Run each step
      ansible.builtin.include_tasks: "{{ rollout_do.file }}"
      loop: "{{ lookup('novacorrente.platform._rollout', 'steps', resumes=rollout_resumes is defined) }}"
      loop_control: {loop_var: rollout_do, label: "{{ rollout_do.title }}"}
  rescue:
    - name: Report the failure to the engine
      novacorrente.platform._rollout_step: {do: failed}

    - name: Run the steps that follow from it
      ansible.builtin.include_tasks: steps.yml
      vars: {rollout_resumes: true}
