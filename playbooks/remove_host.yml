---
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes a host out of the platform: stops its members, has their clusters forget them, runs `site.yml`, and disables the host's services. Its data stay.
#   ansible-playbook playbooks/remove_host.yml -i inventories/prod -e remove_host=data5
# Take the host out of all groups first, and keep it in the inventory. Afterwards, delete it there and run `site.yml`.
#
# Options:
# - `remove_host` (required): the host's name. It must be reachable.
- name: Check the options
  import_playbook: internal/options.yml
  vars: {options_needed: [remove_host], options_whole: true}

- name: Check the inventory without the host
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # The hosts are asked later, by site.yml: this one would report its members.
    - name: Check the inventory
      novacorrente.platform._validate:
      run_once: true

- name: Find what the host runs
  hosts: "{{ remove_host | default('nobody') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the host's own facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", local]

    - name: Work out the steps
      ansible.builtin.set_fact:
        removal: "{{ lookup('novacorrente.platform._teardown', 'removal', tiers=ansible_facts.ansible_local.platform.tiers | default([])) }}"

    - name: Refuse a host that cannot go
      ansible.builtin.fail:
        msg: "Nothing was changed. {{ removal.problems | join(' ') or 'remove_host is ' ~ remove_host ~ '. Accepted is the name of one host.' }}"
      when: removal.problems | length > 0 or remove_host != inventory_hostname

- name: Take the lock of the platform
  import_playbook: internal/open.yml

- name: Stop the host's members
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    - name: Stop the members, and have the others forget them
      block:
        - name: Stop the members
          ansible.builtin.import_role: {name: novacorrente.platform.rollout, tasks_from: stop.yml}
          vars:
            stop_members: "{{ hostvars[remove_host].removal.first }}"
          delegate_to: "{{ remove_host }}"
          run_once: true

        - name: Have the others forget them
          ansible.builtin.include_role: {name: "{{ removal_tier.role }}", tasks_from: forget.yml, rolespec_validate: false}
          loop: "{{ hostvars[remove_host].removal.forget | map('extract', lookup('novacorrente.platform._catalog'))
            | selectattr('hosts', 'contains', inventory_hostname) }}"
          loop_control: {loop_var: removal_tier, label: "{{ removal_tier.name }}"}
      rescue:
        - name: Note the failure
          ansible.builtin.set_fact:
            rollout_problems: ["{{ inventory_hostname }}: {{ __rollout_cause }}"]

- name: Report and release the lock
  import_playbook: internal/close.yml

- name: Converge the other hosts
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: Remove what is left on the host
  hosts: "{{ remove_host | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Remove the members and keep their data
      novacorrente.platform.release: {state: removed, tier: "{{ item }}", root: "{{ platform_root | default('/srv/platform') }}"}
      loop: "{{ ansible_facts.ansible_local.platform.tiers | default([]) }}"

    - name: Disable the platform's services  # noqa command-instead-of-module -- the module takes no patterns
      ansible.builtin.shell:
        cmd: >-
          units=$(systemctl list-unit-files --state=enabled --no-legend {{ removal.units | map('quote') | join(' ') }} | cut -d ' ' -f 1);
          [ -z "$units" ] || { systemctl disable --now $units && echo $units; }
      register: removal_disabled  # noqa risky-shell-pipe -- systemctl fails where no unit matches
      changed_when: removal_disabled.stdout != ''

    - name: Stop the renewal of certificates  # noqa command-instead-of-module -- a host of an earlier release has no such units
      ansible.builtin.shell:
        cmd: systemctl disable --now platform-certificates.timer && systemctl stop platform-certificates.service
        removes: /etc/systemd/system/timers.target.wants/platform-certificates.timer

    - name: Delete the keys of the host's future certificates
      ansible.builtin.file: {path: /var/lib/platform-certificates, state: absent}
