---
# Says what a rollout does to `rollout_tiers`: who changes, in which order, and why. What each member is lies in its fact `<tier>_release`.
# Where a plan is refused nothing is changed; with `rollout_apart` the other tiers are.
- name: Ask the clusters that will change
  hosts: "{{ rollout_tiers | join(':') }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  strategy: ansible.builtin.free
  module_defaults:
    group/novacorrente.platform.gates:
      phase: preflight
      required: false
      # Whether the servers to come can follow those that run. Empty where their image does not tell.
      expect_version: "{{ hostvars[inventory_hostname][tier ~ '_release'].version | default('') }}"
      # Members that still start, as after a power cut, have a minute to be seen and well.
      successes: 1
      healthy_deadline: 60
      progress_deadline: 60
      hard_deadline: 60
  vars_files: [../vars/tiers.yml]
  vars: &staged
    # What staging said, by tier and host; nothing for a host that did not answer. `rollout_acts_on` can name states by tier: what needs something else
    # counts as it should be, and is left for another run.
    rollout_members: "{{ rollout_tiers | novacorrente.platform.rollout_members(groups, hostvars, rollout_acts_on | default({})) }}"
    # Clusters that run and will change, each with the member from which it is asked.
    rollout_observers: |-
      {%- set found = {} -%}
      {%- for name, members in rollout_members.items() -%}
      {%- set states = members.values() | select | map(attribute='state') | list -%}
      {%- if states | intersect(['changed', 'drifted']) -%}
      {%- set _ = found.update({name: members | dict2items | selectattr('value') | rejectattr('value.state', 'eq', 'new') | map(attribute='key') | first}) -%}
      {%- endif -%}
      {%- endfor -%}
      {{ found }}
  tasks:
    - name: Ask the gate of the cluster
      ansible.builtin.include_role:
        name: "novacorrente.platform.{{ tier }}"
        tasks_from: gate.yml
        rolespec_validate: false
      loop: "{{ rollout_observers | dict2items | selectattr('value', 'eq', inventory_hostname) | map(attribute='key') }}"
      loop_control:
        loop_var: rollout_tier
      vars:
        tier: "{{ rollout_tier }}"

    - name: Look who holds the virtual address
      ansible.builtin.command: ip -oneline address show to {{ platform_vip }}
      register: rollout_address
      changed_when: false
      check_mode: false
      # Also before a reload, for which no gate is asked.
      when: "'edge' in group_names and rollout_edge | difference(['new', 'current']) | length > 0"
      vars:
        rollout_edge: "{{ (rollout_members.edge | default({})).values() | select | map(attribute='state') | list }}"

- name: Plan the rollout
  # All hosts, as playbooks/internal/close.yml asks any of them how it went.
  hosts: all
  gather_facts: false
  any_errors_fatal: true
  vars_files: [../vars/tiers.yml]
  vars: *staged
  tasks:
    - name: Plan the rollout
      ansible.builtin.set_fact:
        rollout: "{{ rollout | default({}) | combine({'plan': rollout_planned}) }}"
      vars:
        rollout_planned: "{{ rollout_members | novacorrente.platform.rollout_plan(rollout_gates, rollout_zones, rollout_leaders,
          rollout_policy | default(''), rollout_dry, rollout_apart | default(false)) }}"
        rollout_dry: "{{ ansible_check_mode or plan_only | default(false) | bool }}"
        rollout_gates: |-
          {%- set found = {} -%}
          {%- for name, host in rollout_observers.items() -%}
          {%- set _ = found.update({name: hostvars[host][name ~ '_gate'] | default({})}) -%}
          {%- endfor -%}
          {{ found }}
        rollout_zones: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, 'platform_zone') | map('default', ''))) }}"
        rollout_leaders:
          edge: "{{ groups['edge'] | default([]) | select('in', rollout_holders) }}"
        rollout_holders: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, ['rollout_address', 'stdout']) | map('default', '')))
          | dict2items | selectattr('value') | map(attribute='key') }}"
      run_once: true

    - name: Say who changes, in which order, and why
      ansible.builtin.debug:
        msg: "{{ rollout.plan.text.splitlines() }}"
      run_once: true

    - name: Write the plan for machines
      ansible.builtin.copy:
        content: "{{ rollout.plan | to_nice_json }}\n"
        dest: "{{ plan_file }}"
        mode: "0644"
      when: plan_file | default('') | length > 0
      check_mode: false
      run_once: true
      delegate_to: localhost
      become: false
      vars:
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Rehearse what the members will have to do
  hosts: "{{ rollout_tiers | join(':') }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  strategy: ansible.builtin.free
  vars_files: [../vars/tiers.yml]
  tasks:
    - name: Rehearse the member's turn
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: rehearse.yml
        rolespec_validate: false
      loop: "{{ rollout_mine if rollout.plan.refused == [] else [] }}"
      loop_control:
        loop_var: rollout_tier
      vars:
        tier: "{{ rollout_tier }}"
        rollout_mine: "{{ rollout.plan.tiers | dict2items | selectattr('value.roll', 'contains', inventory_hostname) | map(attribute='key') }}"

- name: Begin the rollout
  hosts: all
  gather_facts: false
  vars_files: [../../roles/rollout/vars/main.yml]
  vars:
    rollout_refused: "{{ rollout.plan.refused + groups['all'] | map('extract', hostvars, 'rollout_problems') | select('defined') | flatten }}"
    # As in playbooks/internal/roll.yml: a service that was not provided is told of at the end, and the tiers are rolled, with the probe.
    rollout_stopped: "{{ rollout.plan.refused
      + groups['all'] | map('extract', hostvars, 'rollout_outcomes') | select('defined') | map('dict2items') | flatten }}"
    rollout_begins: "{{ not (ansible_check_mode or plan_only | default(false) | bool) and rollout_stopped == [] }}"
    # Where nothing of it runs yet, nobody can miss it.
    rollout_noticed: "{{ rollout_begins and rollout.plan.tiers.values() | map(attribute='roll') | flatten | length > 0 }}"
  tasks:
    # A rollout goes on to its end without a change, where the lock is released (playbooks/internal/close.yml).
    - name: End with an error where something speaks against the plan
      ansible.builtin.fail:
        msg: "{{ rollout_refused }}"
      when:
        - plan_only | default(false) | bool
        - rollout_refused | length > 0
      run_once: true

    - name: Tell people that a rollout begins
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: notify.yml
        rolespec_validate: false
      when: rollout_begins and rollout.plan.changes > 0
      run_once: true
      vars:
        notify_event: started
        notify_text: "{{ rollout.plan.text }}"

    # Not by `run_once`: where such a task fails, all other hosts are missing in the plays that follow.
    - name: Watch the platform from outside
      when: rollout_probe | default(true) | bool and rollout_noticed and inventory_hostname == ansible_play_hosts | first
      block:
        - name: Start the probe
          ansible.builtin.include_role:
            name: novacorrente.platform.probe
            tasks_from: start.yml
            rolespec_validate: false
      rescue:
        - name: Roll nothing that nobody watches
          ansible.builtin.set_fact:
            rollout_outcomes: "{{ rollout_outcomes | default({}) | combine({'probe': 'unclear'}) }}"
            rollout_problems: "{{ rollout_problems | default([]) + [rollout_unwatched] }}"
          vars:
            rollout_unwatched: "The probe did not start, so nothing was rolled: {{ __rollout_cause }}\nMend that, or leave out the proof by
              -e rollout_probe=false."

    # A probe that did not start has its outcome by now.
    - name: Note that the rollout is watched
      ansible.builtin.set_fact:
        rollout: "{{ rollout | combine({'watched': true}) }}"
      run_once: true
      when: rollout_probe | default(true) | bool and rollout_noticed
