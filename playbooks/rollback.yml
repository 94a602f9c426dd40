---
# Takes a tier, or the whole platform, back to the last release set that passed its final gate and differs from what runs. The same gates, the same order.
#   ansible-playbook playbooks/rollback.yml -i inventories/prod -e rollback_tier=api
# The inventory still asks for what was taken back: change it before the next site.yml.
- name: Know that a rollback is meant
  hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse a variable that means something else here
      ansible.builtin.assert:
        that: tier is not defined
        fail_msg: "tier is {{ tier | default('') }}; the tier to take back is named by rollback_tier, or none for the whole platform."
        quiet: true
      run_once: true

- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml

- name: Ask the members what they ran
  hosts: "{{ rollout_tiers | join(':') }}"
  gather_facts: false
  become: true
  strategy: ansible.builtin.free
  vars_files: [tiers.yml]
  vars: &tiers
    rollout_tiers: "{{ [rollback_tier] if rollback_tier | default('') else all_tiers }}"
  tasks:
    - name: Read the releases of the member
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: recall.yml
        rolespec_validate: false
      loop: "{{ rollout_tiers | select('in', group_names) }}"
      loop_control:
        loop_var: rollout_tier

- name: Choose the release set to go back to
  hosts: all
  gather_facts: false
  vars_files: [tiers.yml]
  vars:
    <<: *tiers
    rollout_set: "{{ rollout_tiers | novacorrente.platform.rollout_members(groups, hostvars) | novacorrente.platform.rollback_set }}"
  tasks:
    # Told at the end, where the lock is released.
    - name: Note that there is nothing to go back to
      ansible.builtin.set_fact:
        rollout_problems: ["No release set of {{ rollout_tiers | join(', ') }} that passed its final gate differs from what runs."]
      when: not rollout_set and inventory_hostname == ansible_play_hosts | first

    - name: Name the set for all
      ansible.builtin.set_fact:
        rollout: "{{ rollout | combine({'back_to': rollout_set.set | default('')}) }}"
      run_once: true

    # One that was added or built anew since. It serves on, and is no part of that set.
    - name: Note which members did not run then
      ansible.builtin.set_fact:
        rollout_younger: |-
          {%- set found = [] -%}
          {%- for name in rollout_set.tiers | default({}) if name in group_names -%}
          {%- set told = lookup('ansible.builtin.vars', name ~ '_release') -%}
          {%- if told.current | default('') and told.proven | default([]) | selectattr('set', 'le', rollout_set.set) | length == 0 -%}
          {%- set _ = found.append(name) -%}{%- endif -%}
          {%- endfor -%}
          {{ found }}

    - name: Have the members go back to it
      ansible.builtin.set_fact:
        "{{ item }}_release": "{{ rollout_told | combine(rollout_wanted) }}"
      loop: "{{ rollout_tiers | select('in', group_names) }}"
      vars:
        rollout_to: "{{ ((rollout_set.tiers | default({}))[item] | default({}))[inventory_hostname] | default('') }}"
        rollout_why: ["back to release set {{ rollout_set.set | default('') }}"]
        rollout_told: "{{ lookup('ansible.builtin.vars', item ~ '_release') }}"
        # Whether an older server of MongoDB can start on the data is for its gate to say. That of Neo4j refuses each older version, as its vendor does.
        rollout_proven: "{{ rollout_told.proven | default([]) if item == 'mongodb' else [] }}"
        rollout_version: "{{ rollout_proven | selectattr('release', 'eq', rollout_to) | map(attribute='version') | first | default('') }}"
        # Where nothing runs, there is no gate to ask before the member starts.
        rollout_state: "{{ 'new' if rollout_told.state == 'new' else 'changed' }}"
        rollout_wanted: "{{ {'state': rollout_state, 'release': rollout_to, 'version': rollout_version, 'reasons': rollout_why} if rollout_to
          else {'state': 'current', 'release': rollout_told.current | default('')} }}"

- name: Plan the way back
  import_playbook: internal/decide.yml
  vars: *tiers

- name: Roll the tiers back
  import_playbook: internal/roll_tiers.yml

- name: Name the members that did not run then
  hosts: all
  gather_facts: false
  tasks:
    - name: Name the members that did not run then
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems | default([]) + (rollout_younger | map('regex_replace', '$', rollout_meaning) | list) }}"
      when: rollout_younger | default([]) | length > 0
      vars:
        rollout_meaning: " on {{ inventory_hostname }} keeps its release: it has none of set {{ rollout.back_to }} or before. Only site.yml can bring it to what
          the others run."

- name: Report and release the lock
  import_playbook: internal/close.yml
