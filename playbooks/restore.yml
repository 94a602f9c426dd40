---
# Puts data of a backup into the place of the platform's. First they are restored beside it and compared; nothing is touched where anything is wrong. What is
# replaced is backed up before. Users see the older data from then on; a collection is replaced at once, keys and objects one after the other.
#   ansible-playbook playbooks/restore.yml -i inventories/prod -e restore_tier=mongodb -e restore_to=2026-12-17T14:30:00Z -e restore_confirm=<platform_name>
#   ... -e restore_only=platform.users   collections (database.collection, with commas between), one bucket, or the keys of a pattern
# To copy back single things by hand, playbooks/restore_beside.yml leaves the restored data on servers beside the platform.
# What was written before that second (UTC) is there; `restore_to=newest` takes the newest backup, which may already hold what went wrong.
# `restore_tier` may name several: mongodb,minio,redis. Interrupted, it can be repeated, and takes the same backup as before, for a day.
# -e restore_safety_copy=false does not back up what is replaced.
- name: Check what is asked for
  hosts: backup[0]
  gather_facts: false
  vars: &asked
    restore_known: [mongodb, minio, redis]
    restore_tiers: "{{ restore_tier | default('') | split(',') | select | list }}"
  tasks:
    - name: Demand the confirmation
      ansible.builtin.assert:
        that:
          - restore_tiers | length > 0
          - restore_tiers is subset(restore_known)
          - restore_confirm | default('') == platform_name | default('novacorrente')
          - restore_to | default('') | length > 0
          - not (restore_only | default('') is search('[*]') and 'mongodb' in restore_tiers)
          # Documents and graph would differ for good.
          - restore_only | default('') | split(',') | select('search', '[.](insights|outbox)$') | unique | length != 1 or 'mongodb' not in restore_tiers
        fail_msg: >-
          Nothing was changed. Say what to restore by -e restore_tier=... (one or more of {{ restore_known | join(', ') }}, separated by
          commas), to which second by -e restore_to=2026-12-17T14:30:00Z (UTC) or newest, collections by their full names where -e restore_only is used
          (platform.insights and platform.outbox only together, as the graph follows from the outbox), and that its data may be replaced by
          -e restore_confirm={{ platform_name | default('novacorrente') }}. playbooks/restore_beside.yml restores beside the platform and changes nothing.
        quiet: true

- name: Take the lock of the platform
  import_playbook: internal/open.yml
  # A restore goes on when its controller dies.
  vars: {options_whole: true, lock_heartbeat: 0}

- name: Restore
  hosts: backup[0]
  gather_facts: false
  become: true
  vars:
    <<: *asked
    # Who may write. The backup host itself has only what it needs to read.
    restore_logins:
      mongodb: {username: admin, password: "{{ hostvars[(groups['mongodb'] | default([]) + groups['all']) | first].mongodb_admin_password | default('') }}"}
      minio:
        access_key: "{{ hostvars[groups['minio'] | first].minio_root_user | default('platform-root') }}"
        secret_key: "{{ hostvars[groups['minio'] | first].minio_root_password }}"
      redis: {username: admin, password: "{{ hostvars[groups['redis'] | first].redis_admin_password }}"}
  tasks:
    # One restore at a time: nobody should have to wait for a rehearsal.
    - name: End a drill that runs  # noqa command-instead-of-module -- the module takes no patterns
      ansible.builtin.command:
        argv: [systemctl, stop, platform-backup-drill*.service]
      changed_when: true
      # Where it cannot be ended it is waited for.
      failed_when: false
      ignore_unreachable: true
      register: restore_drill

    - name: Restore beside the platform, compare, and put it into place
      ansible.builtin.command:
        argv: >-
          {{ ['platform-backup', 'restore'] + restore_tiers + ['--into-place'] + (['--to', restore_to] if restore_to != 'newest' else [])
             + (['--only', restore_only] if restore_only | default('') else [])
             + ([] if restore_safety_copy | default(true) | bool else ['--no-safety-copy']) + (['--recovery'] if restore_recovers | default(false) else []) }}
        stdin: "{{ restore_logins | to_json }}"
      register: restore_done
      changed_when: true
      failed_when: false
      # Not as a background job: that would write the passwords into a file.
      no_log: true
      ignore_unreachable: true
      # Of a host that was silent before, nobody has to ask whether a restore goes on there.
      when: restore_drill is not unreachable

    - name: Say how it went
      ansible.builtin.debug:
        msg: "{{ restore_done.stdout }}"
      when: restore_done.rc | default(1) == 0

    # playbooks/internal/close.yml ends the run with it, once the lock is released.
    - name: Keep what went wrong for the end
      ansible.builtin.set_fact:
        rollout_problems: ["{{ restore_silent if restore_drill is unreachable else restore_lost if restore_done is unreachable
          else restore_done.stderr | default(restore_done.msg, true) }}"]
      when: restore_done.rc | default(1) != 0
      vars:
        restore_silent: "{{ inventory_hostname }} cannot be reached, so that no restore was begun. Run this again once it answers."
        restore_lost: >-
          The connection to {{ inventory_hostname }} was lost during the restore, which may go on there: as long as it does, `pgrep -fa into-place` on that
          host shows it. The platform stays locked for four hours. Once the restore has ended, release the lock by
          ansible-playbook playbooks/repair.yml -e repair_lock={{ rollout.run }}, and restore again, as nobody knows how it went.

# The graph follows from records in MongoDB. After a restore these are others, so that each member is built anew from them. The API has no relations until then.
- name: Build the graph anew from what was restored
  hosts: neo4j
  gather_facts: false
  become: true
  # The play would end the run with its last host, before the migrations of the API and before the lock is released.
  ignore_unreachable: true
  vars_files: [../roles/rollout/vars/main.yml]
  vars:
    restore_of_outbox: "{{ restore_tier is search('mongodb') and restore_only | default('outbox', true) is search('outbox') }}"
    restore_was: "{{ hostvars[groups['backup'] | first].restore_done }}"
  tasks:
    - name: Build the graph anew
      when: restore_of_outbox and restore_was.rc | default(1) == 0
      block:
        - name: Rebuild the member
          ansible.builtin.include_role:
            name: novacorrente.platform.neo4j
            tasks_from: "{{ 'rebuild_cluster.yml' if neo4j_edition | default('community') == 'enterprise' else 'rebuild.yml' }}"
            rolespec_validate: false
          vars:
            # The others are built anew at the same time.
            neo4j_rebuild_compare: false
      rescue:
        - name: Keep what went wrong for the end
          ansible.builtin.set_fact:
            rollout_problems: ["The graph on {{ inventory_hostname }} was not built anew: {{ __rollout_cause }}"]

# They may be from before a migration that the API's release counts on.
- name: Bring the data along to the release of the API
  hosts: api
  gather_facts: false
  become: true
  # The play would end the run with its last host, before the lock is released.
  ignore_unreachable: true
  vars_files: [../roles/rollout/vars/main.yml]
  vars:
    restore_was: "{{ hostvars[groups['backup'] | first].restore_done }}"
    restore_migrates: "{{ restore_tier is search('mongodb') and restore_was.rc | default(1) == 0 }}"
    restore_answering: |-
      {%- set found = [] -%}
      {%- for host in groups['api'] if hostvars[host].restore_reached is not unreachable -%}{%- set _ = found.append(host) -%}{%- endfor -%}
      {{ found | first | default('') }}
  tasks:
    - name: Look which member can do it
      ansible.builtin.raw: "true"
      register: restore_reached
      changed_when: false
      when: restore_migrates

    - name: Bring the data along
      when: restore_migrates and inventory_hostname == restore_answering | default(groups['api'] | first, true)
      block:
        - name: Notice that no member can be reached
          ansible.builtin.fail:
            msg: No member of the API can be reached. Run `python3 -m app.migrations migrate` in one of them later.
          when: not restore_answering

        - name: Ask the member what it runs
          ansible.builtin.include_role:
            name: novacorrente.platform.rollout
            tasks_from: recall.yml
            rolespec_validate: false
          vars:
            rollout_tier: api

        - name: Run the migrations that are due again
          ansible.builtin.include_role:
            name: novacorrente.platform.api
            tasks_from: migrate.yml
            rolespec_validate: false
          when: api_release.current | default('') | length > 0
          loop: [expand, migrate]
          loop_control:
            loop_var: migrate_phase
          vars:
            platform_release: "{{ api_release | combine({'release': api_release.current}) }}"
      rescue:
        - name: Keep what went wrong for the end
          ansible.builtin.set_fact:
            rollout_problems: ["The data were not brought along to the release of the API: {{ __rollout_cause }}"]

- name: Release the lock of the platform
  import_playbook: internal/close.yml
  vars:
    # A restore does not need the connection.
    rollout_outlived: "{{ hostvars[groups['backup'] | first].restore_done | default({}) is unreachable }}"
