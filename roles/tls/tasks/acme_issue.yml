---
- name: Report why a public certificate is obtained
  ansible.builtin.debug:
    msg: "{{ __tls_acme_file }}: {{ __tls_acme_reason }}"
  changed_when: ansible_check_mode
  run_once: true

- name: Obtain the public certificate
  when: not ansible_check_mode
  block:
    - name: Ask for the certificate
      run_once: true
      delegate_to: localhost
      become: false
      no_log: "{{ platform_secure_logging }}"
      vars: &controller
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      block:
        - name: Make the directory of the public certificate
          ansible.builtin.file:
            path: "{{ __tls_acme_dir }}"
            state: directory
            mode: "0700"

        - name: Make the account's key
          community.crypto.openssl_privatekey_pipe:
            type: ECC
            curve: secp256r1
            format: pkcs8
            passphrase: "{{ platform_ca_passphrase }}"
            cipher: auto
            content: "{{ lookup('ansible.builtin.file', __tls_acme_account_file) if __tls_acme_account_file is file else omit }}"
            return_current_key: true
          register: __tls_acme_account

        - name: Keep the account's key, encrypted
          ansible.builtin.copy:
            content: "{{ __tls_acme_account.privatekey }}"
            dest: "{{ __tls_acme_account_file }}"
            mode: "0600"
          diff: false

        - name: Make the certificate's key
          community.crypto.openssl_privatekey_pipe:
            type: ECC
            curve: secp256r1
            format: pkcs8
            passphrase: "{{ platform_ca_passphrase }}"
            cipher: auto
          register: __tls_acme_key

        - name: Make the request
          community.crypto.openssl_csr_pipe:
            privatekey_content: "{{ __tls_acme_key.privatekey }}"
            privatekey_passphrase: "{{ platform_ca_passphrase }}"
            common_name: "{{ tls_acme_names | first }}"
            subject_alt_name: "{{ ['DNS:'] | product(tls_acme_names) | map('join') | list }}"
          register: __tls_acme_request

        - name: Make a directory for the answer
          ansible.builtin.tempfile:
            state: directory
            suffix: .acme
          register: __tls_acme_folder

        - name: Order the certificate
          community.crypto.acme_certificate: &order
            acme_version: 2
            acme_directory: "{{ tls_acme_directory }}"
            account_key_content: "{{ __tls_acme_account.privatekey }}"
            account_key_passphrase: "{{ platform_ca_passphrase }}"
            account_email: "{{ tls_acme_email | default(omit, true) }}"
            # The default is false from community.crypto 4, and no account would be created.
            modify_account: true
            terms_agreed: "{{ tls_acme_terms_agreed }}"
            validate_certs: "{{ tls_acme_validate_certs }}"
            select_crypto_backend: cryptography
            csr_content: "{{ __tls_acme_request.csr }}"
            fullchain_dest: "{{ __tls_acme_folder.path }}/chain.pem"
            challenge: http-01
          environment: &trust
            SSL_CERT_FILE: "{{ tls_acme_ca_path | default(omit, true) }}"
          register: __tls_acme_order

    - name: Lay out the answers to the challenge
      ansible.builtin.copy:
        content: "{{ __tls_acme_answer.resource_value }}"
        dest: "{{ __tls_acme_webroot }}/{{ __tls_acme_answer.resource | basename }}"
        mode: "0644"
      loop: "{{ __tls_acme_answers }}"
      loop_control:
        loop_var: __tls_acme_answer
        label: "{{ __tls_acme_answer.resource | basename }}"
      become: true

    - name: Fetch the certificate
      run_once: true
      delegate_to: localhost
      become: false
      no_log: "{{ platform_secure_logging }}"
      vars: *controller
      block:
        - name: Have the challenge checked and fetch the certificate
          community.crypto.acme_certificate:
            <<: *order
            data: "{{ __tls_acme_order }}"
          environment: *trust

        # One file, written at once: a certificate is never there with the key of another.
        - name: Keep the certificate with its encrypted key
          ansible.builtin.copy:
            content: "{{ lookup('ansible.builtin.file', __tls_acme_folder.path ~ '/chain.pem') }}\n{{ __tls_acme_key.privatekey }}"
            dest: "{{ __tls_acme_file }}"
            mode: "0600"
          diff: false

        - name: Record which server issued the certificate
          ansible.builtin.copy:
            content: "{{ tls_acme_directory }}\n"
            dest: "{{ __tls_acme_server_file }}"
            mode: "0600"
  always:
    - name: Remove the answers
      ansible.builtin.file:
        path: "{{ __tls_acme_webroot }}/{{ __tls_acme_answer.resource | basename }}"
        state: absent
      loop: "{{ __tls_acme_answers }}"
      loop_control:
        loop_var: __tls_acme_answer
        label: "{{ __tls_acme_answer.resource | basename }}"
      become: true
      changed_when: false

    - name: Remove the directory of the answer
      ansible.builtin.file:
        path: "{{ __tls_acme_folder.path }}"
        state: absent
      when: __tls_acme_folder.path is defined
      run_once: true
      delegate_to: localhost
      become: false
      vars: *controller
      changed_when: false
