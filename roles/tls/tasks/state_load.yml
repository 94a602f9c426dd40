---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the hosts' copies of the CA
  novacorrente.platform._rollout_run: {do: state, step: fetch}
  loop: "{{ lookup('novacorrente.platform._hosts', 'state hosts') }}"
  delegate_to: "{{ item }}"
  become: true
  run_once: true

- name: Take the newest copy
  novacorrente.platform._rollout_run: {do: state, step: load}
  run_once: true
