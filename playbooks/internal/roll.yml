---
# Brings the members of one tier to their staged releases as the plan says (playbooks/internal/prepare.yml). A member that fails goes back at once, and
# nothing further is begun; playbooks/internal/take_back.yml sees to the others.
# Roles are told `tier`; `rollout_outcomes` of a member says by tier how it went: see there.
- name: Bring the data to what another release needs
  # Before its first member: the release before goes on working with them.
  hosts: "{{ rollout_migrates if rollout_goes_on else 'nobody' }}"
  gather_facts: false
  become: true
  # A lost member is noticed, here as below: the play would end without anything being told or undone.
  ignore_unreachable: true
  vars:
    <<: &rollout
      # There are no hosts yet when the playbook is read.
      rollout_hosts: "{{ hostvars | default({}) }}"
      rollout_known: "{{ groups['all'] | map('extract', rollout_hosts, ['rollout', 'plan']) | select('defined') | first | default({}) }}"
      rollout_steps: "{{ (rollout_known.tiers | default({}))[tier] | default({}) }}"
      # With `rollout_apart` each tier is for itself. A probe that did not start (playbooks/internal/decide.yml) stops all.
      rollout_stopped: "{{ groups['all'] | map('extract', rollout_hosts, 'rollout_outcomes') | select('defined') | map('dict2items') | flatten
        | selectattr('key', 'match', tier ~ '|probe' if rollout_apart | default(false) else '') | selectattr('value', 'ne', 'done') | list }}"
      # Whoever has had his turn: a tier that is named on the command line is the tier of every play.
      rollout_seen: |-
        {%- set found = [] -%}
        {%- for host in groups[tier] | default([]) if tier in rollout_hosts[host].rollout_outcomes | default({}) -%}
        {%- set _ = found.append(host) -%}
        {%- endfor -%}
        {{ found }}
      rollout_goes_on: "{{ not (ansible_check_mode or rollout_stopped or rollout_known.refused | default([])) }}"
    platform_release: &release "{{ lookup('ansible.builtin.vars', tier ~ '_release') }}"
    # One for all.
    rollout_migrates: |-
      {%- set found = [] -%}
      {%- for host in rollout_steps.new | default([]) + rollout_steps.roll | default([]) -%}
      {%- set staged = rollout_hosts[host][tier ~ '_release'] | default({}) -%}
      {%- if staged.migrates | default(false) and staged.state in ['new', 'changed'] and staged.release != staged.current -%}
      {%- set _ = found.append(host) -%}{%- endif -%}
      {%- endfor -%}
      {{ found | first | default('nobody') }}
  tasks:
    - name: Expand the data
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: fit.yml
        rolespec_validate: false
      vars:
        migrate_phase: expand

- name: Start the members that do not run
  # Where nothing of the tier runs, nothing can be taken down: such members start together, as a new cluster needs it.
  hosts: "{{ (rollout_steps.new if rollout_goes_on else []) | default([]) | reject('in', rollout_seen) | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  vars:
    <<: *rollout
    platform_release: *release
  tasks:
    - name: Start the member
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: start.yml
        rolespec_validate: false

- name: Roll the members that differ
  # Restarts follow from what runs against what is wanted, so a run that was interrupted here is finished by the next.
  hosts: "{{ (rollout_steps.roll if rollout_goes_on else []) | default([]) | reject('in', rollout_seen) | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  serial: "{{ '100%' if rollout_steps.together | default(false) else 1 }}"
  ignore_unreachable: true
  vars:
    <<: *rollout
    platform_release: *release
  tasks:
    # Once a tier, by its first and its last member.
    - name: Have the backups of the tier wait
      ansible.builtin.include_role: &backups
        name: novacorrente.platform.rollout
        tasks_from: backups.yml
        rolespec_validate: false
      when: inventory_hostname == ansible_play_hosts_all | first
      vars: {backups_state: held, backups_of: ["{{ tier }}"]}

    - name: Settle members of Neo4j that are new
      ansible.builtin.include_role:
        name: novacorrente.platform.neo4j
        tasks_from: settle_new.yml
        rolespec_validate: false
      when: tier == 'neo4j' and inventory_hostname == ansible_play_hosts_all | first and not rollout_stopped

    - name: Take the member through the critical section
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: member.yml
        rolespec_validate: false
      when: not rollout_stopped

    - name: Let the backups of the tier go on
      ansible.builtin.include_role: *backups
      when: inventory_hostname == ansible_play_hosts_all | last
      vars: {backups_state: resumed, backups_of: ["{{ tier }}"]}

- name: Settle the cluster
  # A rollout may be about some tiers only. A member that was not staged has nothing to say here.
  hosts: "{{ rollout_answering | join(',') if rollout_answering and (rollout_goes_on or ansible_check_mode) else 'nobody' }}"
  gather_facts: false
  become: true
  vars:
    <<: *rollout
    platform_release: *release
    rollout_answering: "{{ rollout_steps.members | default({}) | dict2items | rejectattr('value.state', 'eq', 'silent') | map(attribute='key') | list }}"
    # A run that was killed may have changed members whose release nobody has judged since.
    rollout_unproven: |-
      {%- set found = [] -%}
      {%- for host in groups[tier] | default([]) -%}
      {%- set staged = rollout_hosts[host][tier ~ '_release'] | default({}) -%}
      {%- if staged.current | default('') and (staged.proven | default([]) | first | default({})).release | default('') != staged.current -%}
      {%- set _ = found.append(host) -%}{%- endif -%}
      {%- endfor -%}
      {{ found }}
    rollout_changed: "{{ rollout_goes_on and (rollout_steps.new | default([]) + rollout_steps.roll | default([]) + rollout_unproven) | length > 0 }}"
  tasks:
    - name: Settle and judge the cluster
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: settle.yml
        rolespec_validate: false
