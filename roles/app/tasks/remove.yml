---
# In: app_left, this host's leftovers. The edge has no route to these members any more.
- name: Remove the timers of jobs
  ansible.builtin.command:
    argv: [/usr/local/lib/platform/platform-job, remove, "{{ item }}"]
  loop: "{{ app_left.jobs }}"
  changed_when: true

- name: Remove the members and keep their data
  novacorrente.platform.release:
    state: removed
    tier: "{{ item }}"
    root: "{{ platform_root }}"
  loop: "{{ app_left.members }}"
