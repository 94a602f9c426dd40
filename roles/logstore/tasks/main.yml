---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the Prometheus hosts, after agent.yml.
- name: Write the store's services and keep them running
  novacorrente.platform.files:
    name: logstore
    tree: store
    group: "{{ __logstore_user }}"
    modes: {etc/platform-logstore/tls.key: "0640"}
    directories:
      - {path: /var/log/platform, owner: "{{ __logstore_user }}", mode: "0700"}
      - {path: /var/log/platform/logs, owner: "{{ __logstore_user }}", mode: "0700"}
      - {path: /var/log/platform/audit, owner: "{{ __logstore_user }}", mode: "0700"}
    reactions:
      - paths: [platform-logstore]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-logstore.service]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0", platform-logstore.service]
      - paths: [log-retention]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-watch-log-retention.timer]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0", platform-watch-log-retention.timer]
  # Where the CA's key is lost, there is no certificate before the CA has been replaced.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode

- name: Provide the log search
  ansible.builtin.include_role: {name: novacorrente.platform.logsearch, rolespec_validate: false}
  when:
    - inventory_hostname in __platform_logsearch_hosts
    - platform_leaf_certificate | length > 0 or ansible_check_mode
