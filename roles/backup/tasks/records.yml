---
# What no checkout of git has: which releases the hosts run and ran, with the digests of their images, and their journals. playbooks/close.yml has read them
# (`rollout_records` of each host, a tar.gz in base64). Each rollout that changed something writes them to one file, by name of the host.
# A run that has not read all hosts writes a file of its own, which the next complete one replaces.
- name: Encrypt the records of the hosts
  ansible.builtin.command:
    argv: [age, --armor, "--recipient={{ backup_escrow_recipient }}"]
    stdin: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, ['rollout_records', 'stdout']) | map('default', ''))) | to_json }}"
  register: __backup_records
  changed_when: false
  no_log: "{{ platform_secure_logging }}"
  run_once: true
  delegate_to: localhost
  become: false
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Store the rollout's records with the backups
  # One execution, where `copy` takes three.
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - 'umask 077 && cd "$0" && cat > "$1.new" && mv "$1.new" "$1" && { test "$1" != records.age || rm -f records-*.age; }'
      - "{{ backup_directory }}/escrow"
      - "records{{ '' if __backup_asked | length == __platform_hosts | length else '-' ~ rollout_only | default('some-hosts', true) }}.age"
    stdin: "{{ __backup_records.stdout }}"
  changed_when: true
  # The host's log is no place for an archive.
  no_log: "{{ platform_secure_logging }}"
  vars:
    __backup_asked: "{{ __platform_hosts | map('extract', hostvars, 'rollout_records') | map('default', {'skipped': true}) | reject('skipped') | list }}"
