---
# Called by playbooks/neo4j_rebuild.yml on the member that is built anew. Can be interrupted and repeated.
- name: Check what is asked for
  ansible.builtin.assert:
    that:
      - neo4j_edition == 'community'
      - neo4j_applier | bool
      - inventory_hostname in groups['neo4j'] | default([])
      - not __neo4j_from or __neo4j_from in __neo4j_others
      - not __neo4j_from or __neo4j_serving | length > 0 or neo4j_rebuild_outage | default(false) | bool
    fail_msg: >-
      Nothing was changed. neo4j_rebuild_member must be a host of the group neo4j of the Community edition with the outbox (neo4j_applier), neo4j_rebuild_from
      another one ({{ __neo4j_others | join(', ') or 'there is none' }}). While {{ __neo4j_from or 'a member' }} writes its dump,
      {{ __neo4j_serving | join(', ') or 'nobody' }} serves; where that is nobody, leave neo4j_rebuild_from out, or accept the outage with
      -e neo4j_rebuild_outage=true.
    quiet: true

- name: Find the release of the member
  ansible.builtin.command:
    argv: [readlink, --canonicalize-existing, "{{ neo4j_root }}/current"]
  register: __neo4j_release
  changed_when: false

- name: Take a dump of another member
  ansible.builtin.include_tasks: rebuild_dump.yml
  when: __neo4j_from | length > 0

- name: Stop the appliers of the member
  ansible.builtin.include_tasks: rebuild_stop_appliers.yml

- name: Stop the member and move its data aside
  ansible.builtin.shell:
    # Within their directory, as a disk of its own may be mounted there. What begins with a dot is no data of the server's: `.lost` is for a person to remove
    # (docs/runbooks.md).
    cmd: |
      set -e
      docker compose --project-name neo4j stop
      cd {{ (neo4j_root ~ '/data') | quote }}
      all_data() { find . -mindepth 1 -maxdepth 1 -not -name '.*' -exec "$@" {} +; }
      if test -d {{ __neo4j_aside | quote }}; then
        # An earlier rebuild did not come to its end: this is what it has made.
        all_data rm -rf
      else
        mkdir -p .moving
        all_data mv -t .moving
        mv .moving {{ __neo4j_aside | quote }}
      fi
  register: __neo4j_stopped
  changed_when: true

# A restore goes on with a lost connection, to come to its end. Nothing may be loaded below a member that runs.
- name: Notice a host that cannot be reached
  ansible.builtin.fail:
    msg: The host cannot be reached. Run playbooks/neo4j_rebuild.yml for it once it is back.
  when: __neo4j_stopped is unreachable

- name: Load the dump
  ansible.builtin.command:
    argv: >-
      {{ ['docker', 'compose', '--project-name', 'neo4j', '--project-directory', __neo4j_release.stdout, '--file', __neo4j_release.stdout ~ '/compose.yml',
          'run', '--rm', '--no-deps', '-T', '--volume', __neo4j_dump ~ ':/dump:ro', '--entrypoint', 'neo4j-admin', 'neo4j',
          'database', 'load', 'neo4j', '--from-path=/dump'] }}
  changed_when: true
  when: __neo4j_from | length > 0

- name: Start the member
  novacorrente.platform.release:
    state: active
    tier: neo4j
    root: "{{ platform_root }}"

# Each for itself: Community's members share nothing. After a restore of MongoDB all are built anew, and one may be lost, or have failed.
- name: Configure users and constraints
  ansible.builtin.include_tasks: settle.yml
  vars:
    neo4j_members: "{{ [inventory_hostname] | novacorrente.platform.addresses(hostvars) }}"

- name: Start the appliers
  ansible.builtin.command:
    argv: "{{ ['docker', 'start'] + __neo4j_appliers.stdout_lines }}"
  changed_when: true
  when: __neo4j_appliers.stdout_lines | length > 0

- name: Wait until it has caught up
  ansible.builtin.include_tasks: rebuild_look.yml
  vars:
    __neo4j_member: "{{ inventory_hostname }}"
    __neo4j_tries: "{{ neo4j_rebuild_tries | default(720) }}"
  when: __neo4j_only_empties is not defined

- name: Compare it with the others
  ansible.builtin.include_tasks: rebuild_compare.yml
  when: __neo4j_compare

- name: Remove the data from before, and the dump
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: ["{{ __neo4j_aside }}", "{{ __neo4j_dump }}"]
  register: __neo4j_removed

- name: Notice a host that was lost meanwhile
  ansible.builtin.fail:
    msg: The host cannot be reached any more. The first deployment after its return rebuilds the graph.
  when: __neo4j_only_empties is defined and __neo4j_removed is unreachable
