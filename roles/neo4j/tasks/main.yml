---
# The role applier depends on this one and skips its tasks. A skipped task would still register its result, so this file registers nothing.
- name: Stage the member
  ansible.builtin.include_tasks: stage.yml
