---
- name: Do the host's maintenance
  ansible.builtin.include_role: {name: novacorrente.platform.host, tasks_from: maintain.yml}

- name: Stop if the host was lost
  ansible.builtin.import_tasks: lost.yml
