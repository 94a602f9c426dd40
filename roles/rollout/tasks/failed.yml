---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a rescue. The host leaves the run, and the plan does not take it for one that cannot be reached.
- name: Record that the host has answered
  ansible.builtin.set_fact: {__rollout_failed: true}

- name: Leave the host out of the run
  ansible.builtin.fail:
    msg: "The task `{{ ansible_failed_task.name }}` has failed on {{ inventory_hostname }}. Its error is above."
