---
# A run that finds all certificates in order executes no module at all. A CA whose key is kept elsewhere is asked for it when a certificate is due.
- name: Look for members that trust a CA already
  ansible.builtin.shell:
    # Where the engine does not answer, what it runs may go on. A host without Docker has nothing.
    cmd: docker ps --quiet --filter label=novacorrente.release 2>/dev/null || ls -d {{ platform_root | quote }}/*/current 2>/dev/null || true
  become: true
  register: __tls_members
  changed_when: false
  check_mode: false
  failed_when: false
  when: __tls_ca_certificate_file is not file

- name: Make the private CA
  ansible.builtin.include_tasks: ca.yml
  run_once: true
  when: __tls_ca_certificate_file is not file

- name: Issue the certificates that are due
  # Arguments hold a secret, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform._leaf_certificates: "{{ __tls_leaves_options }}"
  register: tls_leaves
