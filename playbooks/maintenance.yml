---
# SPDX-License-Identifier: GPL-3.0-or-later
# Upgrades packages, restarts Docker and reboots hosts, one host at a time. A host is taken out of service only if every tier on it can spare it.
#   ansible-playbook playbooks/maintenance.yml -i inventories/prod --check
#   ansible-playbook playbooks/maintenance.yml -i inventories/prod -e maintenance_packages=docker
# Packages are downloaded before the first host stops serving.
# `--check` shows what is due on each host, and why. Run the playbook again to finish an interrupted run.
#
# Options:
# - `maintenance_packages`: `none` (default), `docker` or `all`.
# - `maintenance_reboot`: `if_needed` (default), `true` or `false`.
# - `maintenance_hosts`: a host pattern. Default: all managed hosts.
- name: Validate the inventory and the hosts
  import_playbook: validate.yml
  vars: {__validate_as_deployed: true}

- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_no_tier: "this playbook is about all tiers, and rolling_update.yml updates one"}

- name: See what the hosts wait for
  hosts: "{{ maintenance_hosts | default(lookup('novacorrente.platform._hosts', 'managed'), true) }}"
  gather_facts: false
  become: true
  vars_files: [mongodb_kernel.yml]
  vars: &maintenance
    rollout_sequence: maintenance
    rollout_goes_on: true
    host_maintain_packages: "{{ maintenance_packages | default('none', true) }}"
    host_maintain_reboot: "{{ maintenance_reboot | default('') | string | lower or 'if_needed' }}"
  tasks:
    - name: See what the host waits for
      novacorrente.platform._host_work:
        packages: "{{ host_maintain_packages }}"
        reboot: "{{ host_maintain_reboot }}"
        download: true
        mongodb_version: "{{ __mongodb_on_host }}"
        root: "{{ platform_root | default('/srv/platform') }}"
        controller: "{{ lookup('ansible.builtin.file', '/etc/machine-id', '/proc/sys/kernel/random/boot_id', errors='ignore') | default('', true) }}"
      register: host_due
      # As where apt cannot fetch its lists. A run ends with a play that loses each of its hosts, and would not come to playbooks/internal/close.yml.
      ignore_unreachable: true
      ignore_errors: true

    - name: Abort if a host cannot report its pending work
      novacorrente.platform._rollout_run: {do: record, problem: "{{ inventory_hostname }}: {{ host_due.msg }}", stops: true}
      when: host_due is failed or host_due is unreachable

# The plan is that of a rollout in which every tier of such a host restarts.
- name: Plan the work
  import_playbook: internal/run.yml
  vars: {rollout_sequence: restarts, rollout_goes_on: true}

- name: Put the hosts in order
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  tasks:
    # What speaks against the plan is reported at the end, and nothing is changed.
    - name: End the play if the plan is refused
      ansible.builtin.meta: end_play
      when: rollout.plan.refused | length > 0

    - name: Put the hosts in order
      ansible.builtin.set_fact: {host_plan: "{{ lookup('novacorrente.platform._rollout', 'host_plan') }}"}
      run_once: true

    # On all of them before the first one goes, so that the next run knows of those that an interrupted one did not come to. Once more is once too often.
    - name: Record which hosts must reboot
      ansible.builtin.raw: touch /run/platform-reboot-pending
      become: true
      changed_when: false
      when: not ansible_check_mode and maintenance_reboot | default('') | string | lower == 'true' and inventory_hostname in host_plan.tiers.hosts.roll

    - name: Say what is done to whom, in which order, and why
      ansible.builtin.debug:
        msg: "{{ host_plan.text.splitlines() }}"
      run_once: true

- name: Take the hosts through their work
  import_playbook: internal/run.yml
  vars: *maintenance

- name: Report and release the lock
  import_playbook: internal/close.yml
