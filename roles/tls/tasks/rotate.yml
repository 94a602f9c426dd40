---
# Takes the replacement of the private CA a phase on where it is in phase `tls_completed_phase`. Called by playbooks/internal/ca_phase.yml.
- name: Check that no server uses a certificate of the old CA
  novacorrente.platform._tls_issuer:
    address: "{{ __platform_ip }}"
    ports: "{{ __tls_ports }}"
    ca_certificate: "{{ __tls_other_ca }}"
  when: tls_completed_phase == 'leaves' and __tls_other_ca | length > 0

- name: Take the rotation of the CA a phase on
  # Arguments hold a secret, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform._ca_rotation:
    completed: "{{ tls_completed_phase }}"
    ca_certificate: "{{ __tls_ca_certificate_file }}"
    ca_key: "{{ __tls_ca_key_file }}"
    passphrase: "{{ platform_ca_passphrase }}"
    common_name: "{{ tls_ca_name }}"
    days: "{{ tls_ca_days }}"
  register: tls_rotation
  run_once: true

- name: Say which phase the rotation is in
  ansible.builtin.debug:
    msg: "{{ __tls_phases[tls_rotation.phase] }}"
  run_once: true
