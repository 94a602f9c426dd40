---
# Undrains a member after a failure. If that fails too, the new release stays: it may be all that serves there.
- name: Leave nothing drained
  block:
    - name: Undrain the member
      ansible.builtin.include_tasks: "{{ rollout_do.file }}"
  rescue:
    - name: Record what is still drained
      novacorrente.platform.rollout_run: {do: rescue, what: "{{ rollout_tier }} on {{ inventory_hostname }} may still be drained"}

    - name: Keep the new release
      ansible.builtin.set_fact: {rollout_next: "{{ rollout_next | combine({'revert': false}) }}"}
