---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a playbook that has more to do after close.yml, which fails only one host. A failed rollout ends the run here.
- name: Go on only after a rollout that succeeded
  hosts: "{{ 'nobody' if lookup('novacorrente.platform.rollout', 'succeeded') else 'all' }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: End the run
      ansible.builtin.fail:
        msg: The remaining steps were left out because of the failure above.
      run_once: true
