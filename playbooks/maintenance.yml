---
# SPDX-License-Identifier: GPL-3.0-or-later
# Work on hosts that concerns running containers, as a rollout: the engine's upgrade or restart, other packages, a new kernel, a reboot. One host at a time, and
# only if every tier on it can do without it. What is due follows from the hosts' state, so that an interrupted run is finished by running this again.
#   ansible-playbook playbooks/maintenance.yml -i inventories/prod -e maintenance_packages=docker|all|none -e maintenance_reboot=true|if_needed|false
# With --check it says what would be done to whom, and why. -e maintenance_hosts=data1 (a pattern) leaves all others alone.
- name: Validate the inventory and the hosts
  import_playbook: validate.yml

- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml

- name: See what the hosts wait for
  hosts: "{{ maintenance_hosts | default('all', true) }}"
  gather_facts: false
  become: true
  vars_files: [tiers.yml]
  vars: &maintenance
    rollout_tiers: "{{ all_tiers }}"
    host_maintain_packages: "{{ maintenance_packages | default('none', true) }}"
    host_maintain_reboot: "{{ maintenance_reboot | default('') | string | lower or 'if_needed' }}"
  tasks:
    - name: See what the host waits for
      novacorrente.platform.host_work:
        packages: "{{ host_maintain_packages }}"
        reboot: "{{ host_maintain_reboot }}"
        root: "{{ platform_root | default('/srv/platform') }}"
        controller: "{{ lookup('ansible.builtin.file', '/etc/machine-id', '/proc/sys/kernel/random/boot_id', errors='ignore') | default('', true) }}"
      register: host_due
      # As where apt cannot fetch its lists. A run ends with a play that loses each of its hosts, and would not come to playbooks/internal/close.yml.
      ignore_unreachable: true
      ignore_errors: true

    - name: Begin nothing where a host cannot tell
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems | default([]) + [inventory_hostname ~ ': ' ~ host_due.msg] }}"
        rollout_outcomes: "{{ rollout_outcomes | default({}) | combine({'host': 'unclear'}) }}"
        host_due: {due: {}}
      when: host_due is failed or host_due is unreachable

# The plan is that of a rollout in which every tier of such a host restarts.
- name: Look at the members of all hosts
  hosts: "{{ rollout_tiers | join(':') }}"
  gather_facts: false
  become: true
  strategy: ansible.builtin.free
  vars_files: [tiers.yml]
  vars:
    <<: *maintenance
    host_reasons: "{{ (host_due | default({'due': {}})).due.values() | flatten }}"
  tasks:
    # What else the inventory asks for is left to site.yml.
    - name: Read the releases of the members
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: recall.yml
        rolespec_validate: false
      loop: "{{ rollout_tiers | select('in', group_names) }}"
      loop_control:
        loop_var: rollout_tier

    - name: Have the tiers of the host take part
      ansible.builtin.set_fact:
        "{{ item }}_release": "{{ host_member | combine(host_part) }}"
      loop: "{{ rollout_tiers | select('in', group_names) }}"
      vars:
        host_member: "{{ lookup('ansible.builtin.vars', item ~ '_release') }}"
        # What restarts is what runs.
        host_part: "{{ host_restarts if host_reasons and host_member.current else {'state': 'current'} }}"
        host_restarts: {state: changed, release: "{{ host_member.current }}", reasons: "{{ host_reasons }}", starts_first: false}

- name: Plan the work
  import_playbook: internal/decide.yml
  vars:
    rollout_tiers: "{{ all_tiers }}"

- name: Put the hosts in order
  hosts: all
  gather_facts: false
  vars:
    host_members: |-
      {%- set found = {} -%}
      {%- for host in groups['all'] if hostvars[host].host_due is defined -%}
      {%- set reasons = hostvars[host].host_due.due.values() | flatten -%}
      {%- set _ = found.update({host: {'state': 'changed' if reasons else 'current', 'reasons': reasons}}) -%}
      {%- endfor -%}
      {{ found }}
    # Who leads in any tier goes last.
    host_leaders: |-
      {%- set found = [] -%}
      {%- for planned in rollout.plan.tiers.values() -%}
      {%- set _ = found.extend(planned.members | dict2items | selectattr('value.leader') | map(attribute='key')) -%}
      {%- endfor -%}
      {{ found }}
    # The tiers' gates have been asked.
    host_gates: {hosts: {verdict: pass, margin: 1}}
    host_zones: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, 'platform_zone') | map('default', ''))) }}"
  tasks:
    - name: Put the hosts in order
      ansible.builtin.set_fact:
        host_plan: "{{ {'hosts': host_members} | novacorrente.platform.rollout_plan(host_gates, host_zones, {'hosts': host_leaders}) }}"
      # What speaks against the plan is told at the end, and nothing is changed.
      when: rollout.plan.refused | length == 0
      run_once: true

    # On all of them before the first one goes, so that the next run knows of those that an interrupted one did not come to. Once more is once too often.
    - name: Write down which hosts are to start anew
      ansible.builtin.raw: touch /run/platform-reboot-pending
      become: true
      changed_when: false
      when:
        - not ansible_check_mode
        - maintenance_reboot | default('') | string | lower == 'true'
        - host_plan is defined
        - inventory_hostname in host_plan.tiers.hosts.roll

    - name: Say what is done to whom, in which order, and why
      ansible.builtin.debug:
        msg: "{{ host_plan.text.splitlines() }}"
      when: host_plan is defined
      run_once: true

- name: Take the hosts through their work
  hosts: "{{ host_order | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  serial: 1
  # The critical section notices a lost host itself: the play would end without anything being told or undone.
  ignore_unreachable: true
  vars_files: [tiers.yml]
  vars:
    <<: *maintenance
    # While a playbook's syntax is checked there are no hosts yet.
    host_plans: "{{ groups['all'] | map('extract', hostvars | default({}), 'host_plan') | select('defined') | list }}"
    host_order: "{{ host_plans[0].tiers.hosts.roll if host_plans and not ansible_check_mode else [] }}"
    platform_release: "{{ lookup('ansible.builtin.vars', tier ~ '_release') }}"
    host_stopped: "{{ groups['all'] | map('extract', hostvars, 'rollout_outcomes') | select('defined') | map('dict2items') | flatten
      | selectattr('value', 'ne', 'done') | list }}"
  tasks:
    - name: Take the host through its work
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: host.yml
        rolespec_validate: false
      when: not host_stopped

- name: Report and release the lock
  import_playbook: internal/close.yml
