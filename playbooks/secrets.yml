---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates `group_vars/all/vault.yml` with random values for the secrets that the inventory needs. It runs on the controller only.
#   tools/install.sh && . .cache/env
#   ansible-playbook playbooks/secrets.yml -i inventories/prod
# An existing vault is never changed, except to convert it with `secrets_singly`.
# With `platform_make_missing`, `site.yml` creates the vault itself, and adds the secrets of a new tier.
#
# After the loss of the controller, restore the secrets and the CA from the escrow:
#   ansible-playbook playbooks/secrets.yml -i inventories/prod -e secrets_escrow=escrow-0123456789abcdef.age -e secrets_identity=~/age-key.txt
# If the inventory is lost too, extract it from the same file first:
#   age --decrypt --identity ~/age-key.txt escrow-0123456789abcdef.age | jq --raw-output .inventory | base64 --decode \
#     | tar --extract --file=- --directory=inventories/prod --exclude=vault.yml
# Options:
# - `secrets_singly`: `true` encrypts each value separately, as AWX requires (docs/awx.md); an existing vault loses its comments. `false` converts it to
#   one encrypted file, which `ansible-vault` needs to view, edit or rekey it.
# - `secrets_escrow`, `secrets_identity`: an escrow file, and the private age key that opens it.
# - `secrets_file`: another path for the vault.

# The play targets the inventory's hosts only to learn its directory.
- name: Make the secrets of an inventory
  hosts: "{{ lookup('novacorrente.platform._hosts', 'all') }}"
  gather_facts: false
  run_once: true  # noqa run-once -- no host is asked
  any_errors_fatal: true
  vars:
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __secrets_file: "{{ secrets_file | default(inventory_dir ~ '/group_vars/all/vault.yml') }}"
    # In a project from `init`, the environment's script names the default file, or else the project's first one.
    __secrets_first_script: "{{ inventory_dir }}/../../tools/vault-password"
    __secrets_own_script: "{{ __secrets_first_script }}-{{ inventory_dir | basename }}"
    __secrets_script: >-
      {{ lookup('ansible.builtin.file', __secrets_own_script, errors='ignore')
         or lookup('ansible.builtin.file', __secrets_first_script, errors='ignore') or '' }}
    __secrets_default_file: >-
      {{ __secrets_script | regex_findall('/[.]config/novacorrente/[^ ]+/vault-password') | first | default('') }}
    __secrets_password_file: >-
      {{ lookup('ansible.builtin.env', 'PLATFORM_VAULT_PASSWORD_FILE')
         or (__secrets_default_file and ('~' ~ __secrets_default_file) | expanduser) }}
    __secrets_password: "{{ lookup('ansible.builtin.file', __secrets_password_file) }}"
    __secrets_rewritten: "{{ secrets_singly is defined and secrets_escrow is not defined and __secrets_file is ansible.builtin.exists }}"
  tasks:
    - name: Check that there is a password and no vault yet
      ansible.builtin.assert:
        that:
          - __secrets_password_file is ansible.builtin.file
          - __secrets_password | length >= 20
          - inventory_dir | basename not in ['prod', 'staging']
            or __secrets_password_file | realpath != (inventory_dir ~ '/../../.lab/vault-password') | realpath
          - __secrets_file is not ansible.builtin.exists or __secrets_rewritten
          # What is encrypted by itself is no template any more.
          - not __secrets_rewritten or lookup('ansible.builtin.file', __secrets_file) is not search('{[%{]')
        fail_msg: >-
          Nothing was written. PLATFORM_VAULT_PASSWORD_FILE ('{{ __secrets_password_file }}') must name a file with a password of 20 or more characters
          (openssl rand -base64 32) that is not the lab's, and {{ __secrets_file }} must not exist yet (ansible-vault edit changes an existing one).
          For secrets_singly it may, without templates: move these to another file.
        quiet: true

    - name: Open what is in escrow
      ansible.builtin.command:
        argv: [age, --decrypt, "--identity={{ secrets_identity | expanduser }}", "{{ secrets_escrow | expanduser }}"]
      register: __secrets_opened
      changed_when: false
      no_log: true
      when: secrets_escrow is defined

    - name: Restore the CA and its certificates
      ansible.builtin.shell:
        cmd: >-
          set -o pipefail; mkdir -p -m 0700 {{ __secrets_pki | quote }} && base64 --decode | tar --extract --file=- --directory={{ __secrets_pki | quote }}
        executable: /bin/bash
        stdin: "{{ (__secrets_opened.stdout | from_json).pki }}"
      no_log: true
      changed_when: true
      vars:
        __secrets_pki: "{{ platform_pki_dir | default(lookup('novacorrente.platform.state', 'pki')) }}"
      when: secrets_escrow is defined

    - name: Write the vaulted secrets
      novacorrente.platform._vault_file:
        path: "{{ __secrets_file }}"
        password_file: "{{ __secrets_password_file }}"
        names: "{{ query('novacorrente.platform._secret_names') }}"
        restored: "{{ (__secrets_opened.stdout | from_json).secrets if secrets_escrow is defined else {} }}"
        singly: "{{ secrets_singly | default(false) }}"
      no_log: true

    - name: Say where the secrets are
      ansible.builtin.debug:
        msg: >-
          {{ __secrets_file }} holds {{ query('novacorrente.platform._secret_names') | length }} secrets.
          Keep {{ __secrets_password_file }} somewhere safe as well: without it they cannot be read.
