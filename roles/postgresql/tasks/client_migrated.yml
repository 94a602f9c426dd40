---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs for an application's host, which may lack the variables of this tier. The pooler's own socket needs no password.
# Clients share the prepared statements of a server connection, and those fail once their result has other columns.
- name: Renew the server connections of the transaction poolers
  ansible.builtin.command:
    cmd: >-
      timeout 20 docker exec postgresql-transaction-1 psql --no-psqlrc --host=/tmp
      --port={{ __postgresql_ports.transaction_pooler }} --username=pgbouncer --dbname=pgbouncer --command=RECONNECT
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ __postgresql_hosts }}"
  register: __postgresql_renewed
  changed_when: __postgresql_renewed.rc | default(1) == 0
  # A member that is down must not stop the release of an application.
  failed_when: false
  ignore_unreachable: true

- name: Report the poolers that did not answer
  ansible.builtin.debug:
    msg: >-
      The transaction pooler on {{ __postgresql_missed | join(', ') }} did not renew its connections after the migration.
      If queries fail with "cached plan must not change result type", see "Migrations" in roles/postgresql/README.md.
  when: __postgresql_missed | length > 0
  vars:
    __postgresql_missed: "{{ __postgresql_renewed.results | reject('changed') | reject('skipped') | map(attribute='item') }}"
