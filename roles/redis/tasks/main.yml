---
- name: Read which accounts of removed applications stay
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: "'ansible_local' not in ansible_facts"

- name: Stage the release
  novacorrente.platform.release: "{{ __redis_release_options }}"
  register: redis_release
