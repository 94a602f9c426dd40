---
# SPDX-License-Identifier: GPL-3.0-or-later
# The packages and kernel settings are with the others, in main.yml.
- name: Write the hardened configuration
  novacorrente.platform.files:
    tree: hardening
    name: host-hardening
    modes:
      etc/audit/rules.d/60-platform.rules: "0640"
      usr/local/lib/platform/integrity: "0755"
    validate:
      etc/ssh/sshd_config.d/00-hardening.conf: "{{ __host_ssh_validation }}"
    reactions:
      - paths: [^/etc/ssh/]
        command: [/bin/sh, -c, "/usr/sbin/sshd -t && systemctl try-reload-or-restart {{ __host_ssh_service }}.service"]
      - paths: ['^/etc/tmpfiles\.d/']
        command: [systemd-tmpfiles, --create, /etc/tmpfiles.d/61-platform-hardening.conf]
      - paths: [^/etc/audit/]
        command: [augenrules, --load]
      - paths: [^/etc/systemd/system/]
        command: [/bin/sh, -c, systemctl enable --now platform-integrity.timer]
      # Last, so that the files above are no changes.
      - paths: ['/aide\.conf$']
        command: [systemctl, start, --no-block, platform-integrity.service]
        holds:
          - /bin/sh
          - -c
          - test -s /var/lib/platform-integrity/aide.db || [ "$(systemctl is-active $0)" = activating ]
          - platform-integrity.service
