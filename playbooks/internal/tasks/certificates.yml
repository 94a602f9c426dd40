---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provide the certificates
  vars: {service_told_later: true, tier: "{{ service | default('') }}"}
  block:
    - name: Begin to install the packages of a new host
      ansible.builtin.include_tasks: packages.yml
      when: inventory_hostname in handed.new

    - name: Issue certificates on the controller
      ansible.builtin.include_role: {name: novacorrente.platform.tls, rolespec_validate: false}

    - name: Save the CA on the hosts, before any of them depends on a change
      novacorrente.platform._rollout_run: {do: save_authority}
      run_once: true

    # The plan decides what a host that does not answer means.
    - name: Let the hosts renew their certificates
      ansible.builtin.import_tasks: service.yml
      vars: {service: tls, service_tasks: renewal, tier: certificates}
      ignore_unreachable: true
