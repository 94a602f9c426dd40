---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces an application's database in PostgreSQL, MongoDB or Neo4j with a dump that is on one of the database's hosts.
#   ansible-playbook playbooks/db_import.yml -i inventories/prod -e db_import_app=shop -e db_import_file=/var/tmp/shop.dump -e db_import_confirm=<platform_name>
# The steps are in docs/guides/dump-and-import.md#import.
# `corrente db import` also sends the dump from your machine.
#
# Options:
# - `db_import_app` (required): an application of `platform_apps`.
# - `db_import_file` (required): the absolute path of the dump on the host. Removing the file cancels the import.
# - `db_import_confirm` (required): the value of `platform_name`.
# - `db_import_service`: `postgresql`, `mongodb` or `neo4j`, if the application uses several.
# - `db_import_host`: the member that has the dump. Default: the first by name.
# - `db_import_from`: the database to take from an archive of MongoDB that has several.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Check what is asked for
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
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

# plugins/plugin_utils/_rollout/sequences/data_import.py has the sequence.
- name: Import
  import_playbook: internal/run.yml
  vars: {rollout_sequence: import, options_whole: true}
