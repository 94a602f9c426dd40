---
# Installs platform-neo4j on `__backup_member`, a member of Neo4j that applications write to directly. Its settings have no secret of the backups.
- name: Install the backup service of Neo4j on {{ __backup_member }}
  novacorrente.platform.files:
    name: backup-neo4j
    tree: neo4j
    program: neo4j
    modes:
      etc/platform-neo4j/settings.json: "0600"
    reactions:
      - paths: [^/etc/systemd/system/]
        command: [systemctl, daemon-reload]
      - paths: ['\.(socket|path)$']
        command: [/bin/sh, -c, 'systemctl enable "$@" && systemctl restart "$@"', sh, platform-neo4j.socket, platform-neo4j-restore.path]
        holds: [/bin/sh, -c, systemctl is-active --quiet platform-neo4j.socket && systemctl is-active --quiet platform-neo4j-restore.path]
  delegate_to: "{{ __backup_member }}"
  # A lost member must not keep the backup host from its own tasks. The alerts tell where no backup is made.
  ignore_unreachable: true
  vars:
    __backup_member_root: "{{ hostvars[__backup_member].neo4j_root
      | default(hostvars[__backup_member].platform_root | default('/srv/platform') ~ '/neo4j') }}"
    __backup_member_address: "{{ [__backup_member] | novacorrente.platform.addresses(hostvars) | first }}"
