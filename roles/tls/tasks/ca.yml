---
# A controller that never had the directory, such as another checkout, is how that happens.
- name: Refuse another CA than the one that members trust
  ansible.builtin.assert:
    that: __tls_trusting | length == 0
    fail_msg: >-
      {{ __tls_ca_certificate_file }} is missing, and members that trust a CA already run on {{ __tls_trusting | join(', ') }}, or nobody could look
      there. They would not trust a new one. Bring platform_pki_dir back: from the controller that made it, or from the escrow (playbooks/secrets.yml).
      If it is lost, see "A lost CA" in the README of role tls.
    quiet: true
  vars:
    __tls_answers: "{{ __platform_hosts | map('extract', hostvars) | map(attribute='__tls_members', default={}) }}"
    __tls_empty: "{{ __platform_hosts | zip(__tls_answers) | selectattr('1.rc', 'defined') | rejectattr('1.rc') | rejectattr('1.stdout') | map('first') }}"
    __tls_trusting: "{{ __platform_hosts | reject('in', __tls_empty) }}"

# AWX removes a job's inventory after the job, and its container with all that is not on a volume.
- name: Refuse a CA that would be lost with the job
  ansible.builtin.assert:
    that:
      - platform_pki_dir is not match('/runner/')
      - __tls_pki_mount is not search('^/ |overlay')
    fail_msg: >-
      platform_pki_dir is {{ platform_pki_dir }}, which is gone after the job. Name hosts that keep the CA in platform_state_hosts.
      Or set it to a path that stays: one of "Paths to expose to isolated jobs" (docs/awx.md).
    quiet: true
  vars:
    # Where the file system of the nearest directory that is there is mounted, and its type.
    __tls_pki_mount: >-
      {{ lookup('ansible.builtin.pipe', 'at=' ~ platform_pki_dir | quote
                ~ '; until [ -e "$at" ]; do at=$(dirname "$at"); done; df --output=target,fstype "$at" | tail -n 1') }}
  when: lookup('ansible.builtin.env', 'AWX_PRIVATE_DATA_DIR') | length > 0 and platform_state_hosts | length == 0

- name: Report that the CA would be made
  ansible.builtin.debug:
    msg: Would make the CA "{{ tls_ca_name }}" in {{ platform_pki_dir }}.
  changed_when: true
  when: ansible_check_mode

- name: Make the CA on the controller
  novacorrente.platform._private_ca:
    ca_certificate: "{{ __tls_ca_certificate_file }}"
    ca_key: "{{ __tls_ca_key_file }}"
    passphrase: "{{ platform_ca_passphrase }}"
    common_name: "{{ tls_ca_name }}"
    days: "{{ tls_ca_days }}"
  no_log: "{{ platform_secure_logging }}"
  when: not ansible_check_mode
