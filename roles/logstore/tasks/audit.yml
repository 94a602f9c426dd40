---
# SPDX-License-Identifier: GPL-3.0-or-later
# Once a run, when it has the lock. The lock host's shipper takes the line from the journal.
- name: Log who runs which playbook
  ansible.builtin.command:
    argv: [logger, --tag, platform-audit, --priority, authpriv.notice, --size, "8192"]
    stdin: "{{ {'event': 'playbook', 'run': rollout.run} | combine(lookup('novacorrente.platform.invocation')) | to_json }}"
  delegate_to: "{{ rollout.keeper }}"
  become: true
  run_once: true
  changed_when: false
  # A run that repairs something must not depend on it.
  failed_when: false
