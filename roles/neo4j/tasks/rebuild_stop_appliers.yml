---
# Stops the appliers of this host before its graph is emptied. `docker start` with __neo4j_appliers.stdout_lines starts them again.
# After a restore, the run itself starts the appliers that it has held, in the release that fits the data.
- name: Find the appliers of the member
  ansible.builtin.command: "{{ __neo4j_find_appliers }} {{ '' if __neo4j_only_empties is defined else '--all' }}"
  register: __neo4j_appliers
  changed_when: false

# A restore continues after a lost connection, to reach its end.
- name: Require an applier, which fills the graph again
  ansible.builtin.assert:
    that: __neo4j_appliers is reachable and (__neo4j_only_empties is defined or __neo4j_appliers.stdout_lines | length > 0)
    fail_msg: >-
      {{ 'The host cannot be reached' if __neo4j_appliers is unreachable else 'The host has no applier: run site.yml' }}.
      The graph was not changed.
      {{ 'The next deployment that reaches the host rebuilds it' if __neo4j_only_empties is defined
         else 'Rebuild it afterwards' }}.
    quiet: true

- name: Stop the appliers
  ansible.builtin.command:
    argv: "{{ ['docker', 'stop'] + __neo4j_appliers.stdout_lines }}"
  register: __neo4j_stopped
  changed_when: true
  when: __neo4j_appliers.stdout_lines | length > 0

- name: Notice a host that cannot be reached
  ansible.builtin.fail:
    msg: The host cannot be reached. Rebuild the graph once it is back.
  when: __neo4j_stopped is unreachable
