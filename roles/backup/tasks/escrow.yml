---
# The controller's secrets and its CA, encrypted to a key that is on none of the hosts, lie beside the repositories: whoever has that key, a repository and
# the git checkout can build the platform anew (playbooks/secrets.yml opens it). The file is named by what is in it, so that nothing is written while
# nothing has changed.
# The next task would hide the name of a file that cannot be read.
- name: Check that age is installed and the files can be read
  ansible.builtin.assert:
    that:
      - lookup('novacorrente.platform.state', 'archives') | length > 0
      - lookup('ansible.builtin.pipe', 'command -v age || true') | length > 0
    fail_msg: The controller has no program age, which encrypts what goes into escrow. Install it, or rebuild the execution environment.
    quiet: true
  run_once: true

- name: Check whether the newest escrow file has the same secrets
  ansible.builtin.raw: >-
    cd {{ backup_directory | quote }}/escrow &&
    test "$(sha256sum "$(ls -t escrow-*.age | head -n 1)")" = "{{ __backup_escrow_checksum }}  {{ __backup_escrow_local | basename }}"
  register: __backup_escrow_found
  check_mode: false
  changed_when: false
  failed_when: false

- name: Encrypt the controller's secrets
  when: __backup_escrow_due
  ansible.builtin.command:
    # A full disk leaves a part of the file, which is not to count as all of it. No archive takes in what has such a name.
    argv: [sh, -c, 'age --recipient="$1" --output="$2" && mv "$2" "$0"', "{{ __backup_escrow_local }}", "{{ backup_escrow_recipient }}",
           "{{ platform_pki_dir }}/escrow-new.age"]
    stdin: "{{ __backup_escrow }}"
    creates: "{{ __backup_escrow_local }}"
  no_log: "{{ platform_secure_logging }}"
  run_once: true
  delegate_to: localhost
  become: false
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Store the encrypted secrets with the backups
  ansible.builtin.copy:
    src: "{{ __backup_escrow_local }}"
    dest: "{{ backup_directory }}/escrow/"
    mode: "0600"
  # A dry run has not encrypted them.
  when: __backup_escrow_due and __backup_escrow_local is ansible.builtin.exists

# One from before a change that was taken back is there already.
- name: Mark it as the newest escrow file
  ansible.builtin.file:
    path: "{{ backup_directory }}/escrow/{{ __backup_escrow_local | basename }}"
    state: touch
    mode: "0600"
  changed_when: false
  when: __backup_escrow_due and not ansible_check_mode
