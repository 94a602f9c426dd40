---
# Sets `fast_path`: the systems and tiers that are as the last run left them, and whose inputs are the same. The plays that follow leave them out.
- name: Find what is unchanged
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  tasks:
    - name: Compare the inputs with those of the last run
      ansible.builtin.set_fact: {fast_path: "{{ lookup('novacorrente.platform.fast_path') }}"}
      run_once: true
