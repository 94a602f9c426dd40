---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the healer's service and keep it running
  novacorrente.platform.files:
    name: healer
    modes: {etc/platform-watch/healer/tls.pem: "0600"}
    absent: "{{ [] if __healing_fences else ['/etc/systemd/system/docker.service.d/62-platform-missed.conf'] }}"
    reactions:
      - paths: [^/etc/]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-watch-healer.service]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0", platform-watch-healer.service]
  # Where the CA's key is lost, there is no certificate before the CA has been replaced.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode
