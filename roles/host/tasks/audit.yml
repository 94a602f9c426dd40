---
# SPDX-License-Identifier: GPL-3.0-or-later
# A host that fails or does not answer is part of the report.
- name: Audit the host
  ignore_unreachable: true
  vars:
    __host_audited: "{{ dict(ansible_play_hosts_all | zip(ansible_play_hosts_all | map('extract', hostvars) | map(attribute='host_audited', default={}))) }}"
  block:
    - name: Install Lynis and ssh-audit
      ansible.builtin.apt:
        name: [lynis, ssh-audit, openssl]
        install_recommends: false
        cache_valid_time: "{{ host_apt_cache_hours | int * 3600 }}"
        lock_timeout: 120
      register: __host_tools
      ignore_errors: true

    - name: Run Lynis, ssh-audit and the TLS check
      novacorrente.platform._host_audit:
        address: "{{ __platform_ip }}"
        ssh_port: "{{ host_ssh_port }}"
        tls_ports: "{{ __host_tiers | selectattr('kind', 'eq', 'edge') | map(attribute='ports') | flatten | selectattr('tls') | selectattr('monitored')
          | map(attribute='port') | unique }}"
      register: __host_seen
      failed_when: false

    - name: Note what the host should allow
      ansible.builtin.set_fact:
        host_audited:
          address: "{{ __platform_ip }}"
          rules: "{{ __host_firewall.rules }}"
          ssh: {port: "{{ host_ssh_port }}", networks: "{{ __host_ssh_networks }}"}
          minimum: "{{ host_audit_minimum_index }}"
          exceptions: "{{ host_audit_exceptions + __host_audit_exceptions }}"
          seen: "{{ __host_seen }}"

    - name: Connect to the ports of the other hosts
      novacorrente.platform._host_audit:
        targets: "{{ __host_audited | novacorrente.platform._audit_targets(inventory_hostname) }}"
      register: __host_reached
      failed_when: false

    - name: Note what the host reaches
      ansible.builtin.set_fact:
        host_audited: "{{ host_audited | combine({'reached': __host_reached.reached | default({})}) }}"

    - name: Evaluate the audit
      ansible.builtin.set_fact:
        host_audit_result: "{{ __host_audited | novacorrente.platform._audit_report('Audit of ' ~ platform_name ~ now(true, ', %Y-%m-%d %H:%M UTC')) }}"
      run_once: true  # noqa run-once -- no host is asked

- name: Write the report
  run_once: true  # noqa run-once -- no host is asked
  delegate_to: localhost
  become: false
  check_mode: false
  vars: {ansible_become: false, ansible_python_interpreter: "{{ ansible_playbook_python }}"}
  block:
    - name: Create the report's directory  # noqa risky-file-permissions -- one that exists keeps its mode
      ansible.builtin.file: {path: "{{ __host_audit_report | dirname }}", state: directory}
      changed_when: false

    - name: Write the report
      ansible.builtin.copy: {content: "{{ host_audit_result.text }}", dest: "{{ __host_audit_report }}", mode: "0600"}
      changed_when: false

    - name: End with an error if the audit has failures
      ansible.builtin.assert:
        that: host_audit_result.failures | length == 0
        fail_msg: "{{ host_audit_result.failures + ['The report is ' ~ __host_audit_report] }}"
        success_msg: The audit has no failures. The report is {{ __host_audit_report }}
