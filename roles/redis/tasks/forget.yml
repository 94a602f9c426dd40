---
# SPDX-License-Identifier: GPL-3.0-or-later
# After a member has left the group and was stopped. One Sentinel at a time: a reset one knows no other until it has heard from them again.
- name: Have the Sentinel forget the member
  ansible.builtin.command:
    argv: "{{ ['docker', 'exec', 'redis-sentinel-1', 'sh', '-c', lookup('ansible.builtin.file', 'forget.sh'), 'forget', redis_sentinel_quorum | string]
      + redis_members }}"
    expand_argument_vars: false
    # A host that joins in the same run has no Sentinel yet.
    removes: "{{ redis_root }}/current"
  throttle: 1
