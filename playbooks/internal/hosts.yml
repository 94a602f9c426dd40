---
# SPDX-License-Identifier: GPL-3.0-or-later
# What the tiers need. With rollout_renews the operating system and Docker stay as they are.
# In: __is_site, from site.yml, which goes on to finish.yml.
- name: Prepare the hosts
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars: {service_told_later: true, tier: "{{ service | default('') }}"}
  tasks:
    - &compare
      name: Find what is unchanged
      novacorrente.platform.rollout_run: {do: compare}
      register: fast_path
      run_once: true

    - name: Go on if no host and no service has changed
      ansible.builtin.meta: end_play
      when: fast_path.services

    - name: Begin to install the packages of a new host
      ansible.builtin.include_tasks: tasks/packages.yml
      when: lookup('novacorrente.platform.rollout', 'is_new_host')

    - name: Issue certificates on the controller
      ansible.builtin.include_role: {name: novacorrente.platform.tls, rolespec_validate: false}

    - name: Save the CA on the hosts
      ansible.builtin.import_tasks: ../../roles/tls/tasks/state_save.yml

    # If it does not start here, it is started again after the plan, and that failure is reported.
    - name: Watch the platform before the hosts change
      when: lookup('novacorrente.platform.rollout', 'probes_early')
      run_once: true
      block:
        - name: Start the probe
          ansible.builtin.include_role:
            {name: novacorrente.platform.probe, tasks_from: start.yml, rolespec_validate: false}
          vars: {__probe_hosts_change: true}

        - name: Record the time of the first change
          novacorrente.platform.rollout_run: {do: watched}
      rescue:
        - name: Go on without the probe for now
          ansible.builtin.debug: {msg: The probe has not started yet., verbosity: 1}

    # The plan decides what a host that does not answer means.
    - name: Let the hosts renew their certificates
      ansible.builtin.import_tasks: tasks/service.yml
      vars: {service: tls, service_tasks: renewal, tier: certificates}
      ignore_unreachable: true

    - *compare

    - name: Set up the host
      block:
        - name: Configure the operating system and Docker
          ansible.builtin.include_role: {name: "novacorrente.platform.{{ service }}", rolespec_validate: false}
          loop: [host, docker]
          loop_control: {loop_var: service}
          when: &sets_up inventory_hostname not in fast_path.systems and not rollout_renews | default(false)

        - name: Check that containers work on the host
          ansible.builtin.include_role:
            {name: novacorrente.platform.host, tasks_from: containers.yml, rolespec_validate: false}
          when: *sets_up
      rescue:
        - name: Record the failure
          ansible.builtin.include_tasks: ../../roles/rollout/tasks/failed.yml

    - name: Provide the image registry
      ansible.builtin.import_tasks: tasks/service.yml
      vars: {service: registry}
      when: "'registry' in group_names"

    # Rollouts use it, so only the first deployment provides it after the members (finish.yml).
    - name: Provide monitoring
      when: not (__is_site | default(false) and lookup('novacorrente.platform.rollout', 'is_first'))
      block:
        - name: Install its packages in one call on a new host
          ansible.builtin.import_tasks: tasks/packages_rest.yml

        - name: Provide its services
          ansible.builtin.include_tasks: tasks/monitoring.yml

- name: Check what no fingerprint covers
  hosts: "{{ lookup('novacorrente.platform.rollout', 'with_standby', hosts=query('ansible.builtin.inventory_hostnames', 'registry,backup'))
    if lookup('novacorrente.platform.rollout', 'services_unchanged') else 'nobody' }}"
  gather_facts: false
  become: true
  vars: {service_told_later: true, tier: "{{ service | default('') }}"}
  tasks:
    - name: Push the images that the registry lacks
      ansible.builtin.import_tasks: tasks/service.yml
      vars: {service: registry, service_tasks: push}
      when: "'registry' in group_names"

    - name: Update the escrow
      ansible.builtin.import_tasks: tasks/service.yml
      vars: {service: backup, service_tasks: escrow}
      when: "'backup' in group_names and backup_escrow_recipient | default('') | length > 0"
