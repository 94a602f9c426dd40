---
# Runs the hook `restored` of the tier `tier` on its hosts. All hosts include this file, so that one tier ends before the next begins.
- name: Update the tier for the restored data
  when: inventory_hostname in __backup_hook_hosts
  vars:
    # Any host can act for an application in a cluster, if the one that stands for it is off.
    __backup_hook_hosts: >-
      {{ (__platform_catalog[tier].hosts | select('in', ansible_play_hosts) | list + ansible_play_hosts)[:1]
         if __platform_catalog[tier].remote else __platform_catalog[tier].hosts }}
  block:
    - name: Run the hook of {{ tier }}
      ansible.builtin.include_role:
        name: "{{ __platform_catalog[tier].role }}"
        tasks_from: restored.yml
        rolespec_validate: false
  rescue:
    # playbooks/internal/close.yml ends the run with it, once the lock is released.
    - name: Keep what went wrong for the end  # noqa var-naming[no-role-prefix]
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems | default([])
          + [tier ~ ' on ' ~ inventory_hostname ~ ' was not updated for the restored data: ' ~ __rollout_cause] }}"
