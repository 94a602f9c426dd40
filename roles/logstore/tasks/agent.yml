---
# SPDX-License-Identifier: GPL-3.0-or-later
# On each host, after the role prometheus has gathered the facts and written platform-watch.
- name: Install rsyslog
  novacorrente.platform._packages:
    names: "{{ __logstore_packages }}"
  register: __logstore_installed
  when: __logstore_packages is not subset(ansible_facts.ansible_local.platform.packages | default([]))

# It would write all logs a second time. Where the package was there before, its service is somebody's own.
- name: Stop the service that came with the package
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: "{{ false if item == 'rsyslog.service' else omit }}"
    state: stopped
  loop: [syslog.socket, rsyslog.service]
  when: __logstore_installed is changed and not ansible_check_mode and 'rsyslog' not in ansible_facts.ansible_local.platform.packages | default(['rsyslog'])

- name: Make the user of the shipper and the store
  ansible.builtin.user:
    name: platform-logs
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin
  register: __logstore_account

- name: Write the shipper's services and keep them running
  novacorrente.platform.files:
    name: shipper
    tree: shipper
    group: "{{ __logstore_user }}"
    modes: {etc/platform-shipper/tls.key: "0640"}
    reactions:
      - paths: [platform-shipper]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-shipper.service]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0", platform-shipper.service]
      - paths: [container-logs]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-watch-container-logs.service]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0", platform-watch-container-logs.service]
  # Where the CA's key is lost, there is no certificate before the CA has been replaced.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode
