---
# On each host, after main.yml and before anything that uses a certificate is written.
- name: Store the successors of the certificates on the host
  # Arguments hold a secret, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform._certificate_renewal: "{{ __tls_renewal_options }}"
  register: tls_renewal

- name: Write the timer that renews certificates
  novacorrente.platform.files:
    name: certificates
    program: certificates
    reactions:
      - paths: [^/etc/systemd/]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-certificates.timer]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0", platform-certificates.timer]

# The edge then gets its certificate of the private CA back, for all names that have no public one.
- name: Set the controller's public certificate aside once all edge hosts have it
  ansible.builtin.command:
    argv: [mv, "{{ __tls_acme_file }}", "{{ __tls_acme_file }}.replaced"]
    removes: "{{ __tls_acme_file }}"
  delegate_to: localhost
  become: false
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  when:
    - __tls_orders and inventory_hostname == __tls_edge_hosts | first and __tls_acme_file is file
    - __tls_edge_hosts | map('extract', hostvars, ['tls_renewal', 'renewed']) | select('undefined') | list | length == 0
