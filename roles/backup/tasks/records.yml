---
# What no checkout of git has: which releases the hosts run and ran, with the digests of their images, and their journals. Each rollout that changed something
# writes them to one file, as a tar.gz in base64 by name of the host. A run that has not read all hosts writes a file of its own, which the next complete
# one replaces.
- name: Keep the records of the hosts
  ignore_unreachable: true
  block:
    - name: Read the releases and the journals of the hosts
      ansible.builtin.raw: >-
        cd {{ platform_root | quote }} && tar -cz journal/journal.jsonl */current */proven.json */releases/*/.record
        */releases/*/compose.yml 2>/dev/null | base64 --wrap=0
      register: __backup_read
      when: inventory_hostname in lookup('novacorrente.platform.rollout', 'concerned')
      changed_when: false
      failed_when: false
      no_log: "{{ platform_secure_logging }}"

    - name: Encrypt the records of the hosts
      ansible.builtin.command:
        argv: [age, --armor,
               "--recipient={{ groups['backup'] | map('extract', hostvars, 'backup_escrow_recipient') | select('defined') | first }}"]
        stdin: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, ['__backup_read', 'stdout']) | map('default', ''))) | to_json }}"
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
      when: "'backup' in group_names"
      changed_when: true
      # The host's log is no place for an archive.
      no_log: "{{ platform_secure_logging }}"
      vars:
        __backup_asked: "{{ __platform_hosts | map('extract', hostvars, '__backup_read') | map('default', {'skipped': true}) | reject('skipped') | list }}"
  rescue:
    - name: Go on without the records
      ansible.builtin.debug: {msg: The records of this rollout are not in escrow. The next one brings them there.}
