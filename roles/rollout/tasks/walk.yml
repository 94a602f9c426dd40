---
# Every host of the play passes every turn, which keeps them in step. Only the hosts of the turn enter it.
- name: End the play after a failure
  ansible.builtin.meta: end_play
  when: not rollout_renews | default(false) and not lookup('novacorrente.platform.rollout', 'due')

- name: Take the turn
  ansible.builtin.include_tasks: turn.yml
  when: inventory_hostname in rollout_planned.hosts and lookup('novacorrente.platform.rollout', 'due')
