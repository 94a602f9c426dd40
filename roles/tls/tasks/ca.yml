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
  when: not ansible_check_mode
  delegate_to: localhost
  become: false
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Make the directory of the CA
      ansible.builtin.file:
        path: "{{ platform_pki_dir }}"
        state: directory
        mode: "0700"

    # A key without a certificate is what a killed run leaves: it is taken up again.
    - name: Make the CA's key
      community.crypto.openssl_privatekey_pipe:
        type: ECC
        curve: secp384r1
        format: pkcs8
        passphrase: "{{ platform_ca_passphrase }}"
        cipher: auto
        content: "{{ lookup('ansible.builtin.file', __tls_ca_key_file) if __tls_ca_key_file is file else omit }}"
        return_current_key: true
      register: __tls_ca_key
      no_log: "{{ platform_secure_logging }}"

    - name: Keep the CA's key, encrypted
      ansible.builtin.copy:
        content: "{{ __tls_ca_key.privatekey }}"
        dest: "{{ __tls_ca_key_file }}"
        mode: "0600"
      diff: false
      no_log: "{{ platform_secure_logging }}"

    - name: Ask for the CA's certificate
      community.crypto.openssl_csr_pipe:
        privatekey_content: "{{ __tls_ca_key.privatekey }}"
        privatekey_passphrase: "{{ platform_ca_passphrase }}"
        common_name: "{{ tls_ca_name }}"
        use_common_name_for_san: false
        basic_constraints: ["CA:TRUE", "pathlen:0"]
        basic_constraints_critical: true
        key_usage: [keyCertSign, cRLSign]
        key_usage_critical: true
      register: __tls_ca_request
      no_log: "{{ platform_secure_logging }}"

    - name: Sign the CA's certificate
      community.crypto.x509_certificate_pipe:
        provider: selfsigned
        csr_content: "{{ __tls_ca_request.csr }}"
        privatekey_content: "{{ __tls_ca_key.privatekey }}"
        privatekey_passphrase: "{{ platform_ca_passphrase }}"
        selfsigned_not_before: "-1h"
        selfsigned_not_after: "+{{ tls_ca_days }}d"
      register: __tls_ca_certificate
      no_log: "{{ platform_secure_logging }}"

    - name: Keep the CA's certificate
      ansible.builtin.copy:
        content: "{{ __tls_ca_certificate.certificate }}"
        dest: "{{ __tls_ca_certificate_file }}"
        mode: "0644"
