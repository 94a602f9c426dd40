---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces an application's database in PostgreSQL, MongoDB or Neo4j with a dump that is on one of the database's hosts.
#   ansible-playbook playbooks/db_import.yml -i inventories/prod -e db_import_app=shop -e db_import_file=/var/tmp/shop.dump -e db_import_confirm=<platform_name>
# The dump is first loaded beside the live data. If that fails, nothing is changed. The data to be replaced is saved on the host, and the run says where.
# `corrente db import` also sends the dump from your machine.
#
# Options:
# - `db_import_app` (required): an application of `platform_apps`.
# - `db_import_file` (required): the absolute path of the dump on the host. Removing the file cancels the import.
# - `db_import_confirm` (required): the value of `platform_name`.
# - `db_import_service`: `postgresql`, `mongodb` or `neo4j`, if the application uses several.
# - `db_import_host`: the member that has the dump. Default: the first by name.
# - `db_import_from`: the database to take from an archive of MongoDB that has several.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Check what is asked for
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  vars_files: [database.yml]
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Demand the application, the dump and the confirmation
      ansible.builtin.assert:
        that:
          - db_import_app | default('') | length > 0
          - db_import_file | default('') is abs
          - db_import_confirm | default('') == platform_name
        fail_msg: >-
          Nothing was changed. Name the application by -e db_import_app=..., the dump's absolute path on the host by -e db_import_file=...,
          and confirm that the data may be replaced by -e db_import_confirm={{ platform_name }}.
        quiet: true
      run_once: true

    - name: Check that the host is a member of the database
      ansible.builtin.assert:
        that: __db_import_host in __db_import_target.hosts
        fail_msg: Nothing was changed. db_import_host is {{ __db_import_host }}. Accepted is one of {{ __db_import_target.hosts | join(', ') }}.
        quiet: true
      run_once: true

- name: Take the lock of the platform
  import_playbook: internal/open.yml
  vars: {options_whole: true}

- name: Import
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars:
    __db_import_program: "{{ __platform_run | default('/usr/local/lib/platform/platform-run') }}"
  vars_files: [database.yml]
  roles: [novacorrente.platform.platform]
  tasks:
    # The import itself reports a dump that cannot be read.
    - name: Read the dump
      ansible.builtin.command:
        argv: ["{{ __db_import_program }}", db_inspect, "{{ {'path': db_import_file} | to_json | b64encode }}"]
        stdin: "{{ lookup('novacorrente.platform.app', db_import_app, part='database_login',
          service=__db_import_target.service) | to_json }}"
      delegate_to: "{{ __db_import_host }}"
      run_once: true
      register: __db_import_read
      changed_when: false
      failed_when: false
      check_mode: false
      no_log: true
      ignore_unreachable: true

    - name: List what the import leaves out
      ansible.builtin.debug:
        msg: "{{ __db_import_read.stdout | from_json }}"
      run_once: true
      when: __db_import_read.rc | default(1) == 0 and __db_import_read.stdout | from_json | length > 0

    - name: Load the dump, back up the live data, and exchange them
      ansible.builtin.command:
        argv:
          - "{{ __db_import_program }}"
          - db_import
          - "{{ {'path': db_import_file, 'source': db_import_from | default('')} | to_json | b64encode }}"
        stdin: "{{ lookup('novacorrente.platform.app', db_import_app, part='database_login', service=__db_import_target.service) | to_json }}"
      delegate_to: "{{ __db_import_host }}"
      run_once: true
      register: __db_import_done
      changed_when: __db_import_done.rc | default(1) == 0
      # Not as a background job: that would write the password into a file.
      no_log: true
      failed_when: false
      ignore_unreachable: true
      when: not ansible_check_mode

    - name: Say how to undo the import
      ansible.builtin.debug:
        msg: >-
          The dump is imported. To undo that, run: corrente -e {{ inventory_dir | basename | quote }} db import {{ db_import_app }}
          {{ __db_import_target.service }} --host {{ __db_import_host }} --host-file {{ (__db_import_done.stdout | from_json).backup | quote }}
      run_once: true
      when: __db_import_done.rc | default(1) == 0

    - name: Say which applications have to restart
      ansible.builtin.debug:
        msg: >-
          The driver of {{ item }} may wait for transactions of the data from before.
          Run: corrente -e {{ inventory_dir | basename | quote }} restart {{ item }}
      loop: "{{ __db_import_target.restarts }}"
      run_once: true
      when: __db_import_done.rc | default(1) == 0

    # playbooks/internal/close.yml ends the run with it, once the lock is released.
    - name: Keep what went wrong for the end
      ansible.builtin.set_fact:
        rollout_problems: ["{{ __db_import_lost if __db_import_done is unreachable else __db_import_done.stderr | default(__db_import_done.msg, true) }}"]
      when:
        - inventory_hostname == (__db_import_host if __db_import_host in ansible_play_hosts else ansible_play_hosts[0])
        - __db_import_done is not skipped and __db_import_done.rc | default(1) != 0
      vars:
        __db_import_lost: >-
          {{ __db_import_host }} cannot be reached. An import that has begun may go on there.
          `journalctl -t platform-audit` on that host shows "db imported" if it has replaced the data.

- name: Release the lock of the platform
  import_playbook: internal/close.yml
