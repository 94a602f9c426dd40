---
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: __backup_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Install restic, its server and the clients
  novacorrente.platform._packages:
    names: "{{ __backup_packages }}"
  register: __backup_installed
  when: __backup_lacks_packages and not __backup_lacks_source

- name: Install restic and its server from their image
  ansible.builtin.command:
    argv: [/bin/sh, -c, "{{ lookup('ansible.builtin.file', 'install_programs.sh') }}", install, "{{ backup_programs_image }}"]
    expand_argument_vars: false
  register: __backup_copied
  changed_when: "'changed' in __backup_copied.stdout_lines"
  when: backup_programs_image | length > 0

# Secrets belong to the server's user, all else to root: a service must not be able to change its own settings. A certificate lies with its key, so that both
# are changed before the server looks.
- name: Write the server's secrets, the program, its settings and its timers
  novacorrente.platform.files: "{{ __backup_app_trees.backup }}"

- name: Install the backup service beside the members of Neo4j
  ansible.builtin.include_tasks: neo4j_member.yml
  loop: >-
    {{ __backup_members | reject('in', lookup('novacorrente.platform._hosts', 'off')) | list
       if inventory_hostname == lookup('novacorrente.platform._hosts', 'acting', group='backup')
          and __backup_only_reads is undefined else [] }}
  loop_control:
    loop_var: __backup_member

- name: Tell the drill how to start the applications
  novacorrente.platform._app_copy: {do: drill}
  when: not ansible_check_mode and __backup_only_reads is undefined

- name: Keep the services and the timers running
  novacorrente.platform.files:
    name: backup-running
    tree: none
    reactions:
      - paths: []
        command: "{{ __platform_start + __backup_services }}"
        holds: "{{ __platform_are_running + __backup_services }}"
  when: not __backup_bare

# Of a system that the platform no longer has.
- name: Stop the timers that are not wanted
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: false
    state: stopped
  loop: "{{ __backup_local.services | default([]) | select('match', 'platform-backup.*\\.timer$') | difference(__backup_timers) }}"

- name: Keep the controller's secrets in escrow
  ansible.builtin.include_tasks: escrow.yml
  when: backup_escrow_recipient | length > 0 and __backup_only_reads is undefined
