---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install HAProxy
  novacorrente.platform._packages:
    names: [haproxy]
  register: __prometheus_portal_installed
  when: "'haproxy' not in __prometheus_local.packages | default([])"

# It listens on no port, and only takes memory. Where the package was there before, its service is somebody's own.
- name: Stop the service that came with HAProxy
  ansible.builtin.systemd_service: {name: haproxy.service, enabled: false, state: stopped}
  when: __prometheus_portal_installed is changed and not ansible_check_mode

- name: Write the service of the entry page's proxy
  novacorrente.platform.files:
    name: portal
    reactions:
      - paths: [^/etc/]
        command: [/bin/sh, -c, "systemctl daemon-reload && systemctl try-restart platform-watch-portal.service"]

- name: Configure the proxy and keep it running
  novacorrente.platform.files:
    name: portal-private
    tree: private
    owner: "{{ __prometheus_user }}"
    group: "{{ __prometheus_user }}"
    mode: "0400"
    reactions:
      - paths: [^/etc/]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", &unit platform-watch-portal.service]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0", *unit]
  # Where the CA's key is lost, there is no certificate before the CA has been replaced.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode
