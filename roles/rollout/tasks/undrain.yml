---
# Undrains a member after a failure. If that fails too, the new release stays: it may be all that serves there.
- name: Leave nothing drained
  block:
    - name: Undrain the member
      ansible.builtin.import_tasks: hook.yml
  rescue:
    - name: Record what is still drained
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems + [rollout_tier ~ ' on ' ~ inventory_hostname ~ ' may still be drained: ' ~ __rollout_cause] }}"
        rollout_next: "{{ rollout_next | combine({'revert': false}) }}"
