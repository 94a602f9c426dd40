---
# The play ignores unreachable hosts, so that it can clean up after them. One that answered again a moment later would otherwise go on without this step.
- name: Stop if the host was lost
  ansible.builtin.fail: {msg: It cannot be reached any more.}
  when: not rollout_do.unchecked | default(false) and lookup('novacorrente.platform.rollout', 'unreachable')
