---
# SPDX-License-Identifier: GPL-3.0-or-later
# The packages and kernel settings are with the others, in main.yml.
- name: Write the hardened configuration
  novacorrente.platform.files:
    tree: hardening
    name: host-hardening
    modes:
      etc/audit/rules.d/60-platform.rules: "0640"
    validate:
      etc/ssh/sshd_config.d/00-hardening.conf: [/usr/sbin/sshd, -t, -f, "%s"]
    reactions:
      - paths: [^/etc/ssh/]
        command: [/bin/sh, -c, "/usr/sbin/sshd -t && systemctl try-reload-or-restart {{ __host_ssh_service }}.service"]
      - paths: ['^/etc/tmpfiles\.d/']
        command: [systemd-tmpfiles, --create, /etc/tmpfiles.d/61-platform-hardening.conf]
      - paths: [^/etc/audit/]
        command: [augenrules, --load]
