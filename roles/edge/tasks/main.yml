---
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: edge
    root: "{{ platform_root }}"
    owner: "{{ edge_uid }}"
    directories:
      # nginx reaches HAProxy through a socket in the one; the socket to drain members lies in the other.
      - path: "{{ __edge_root }}/run/api"
      - path: "{{ __edge_root }}/run/haproxy"
      # Answers to ACME challenges are put here from outside.
      - path: "{{ __edge_root }}/live/acme"
        mode: "0755"
        owner: "0"
    images: "{{ [edge_nginx_image, edge_haproxy_image] + ([] if __edge_balanced else [edge_keepalived_image]) }}"
    reloadable: [haproxy, nginx]
    files_from: __edge_files
    validate: "{{ ([__edge_waf_check] if __edge_protection.waf else []) + __edge_checks | selectattr('service', 'in', __edge_services) | list }}"
    reload: "{{ __edge_reloads | selectattr('service', 'in', __edge_services) | list }}"
  register: edge_release
  vars:
    __edge_services: [nginx, haproxy, "{{ __edge_front }}"]
    __edge_waf_check:
      service: nginx
      command: [bash, /platform/nginx.sh, --check]
    __edge_checks:
      - service: nginx
        command: [nginx, -t, -q, -c, /etc/platform/config/nginx/nginx.conf]
      - service: haproxy
        command: [env, PLATFORM_STAGED=1, haproxy, -c, -f, /etc/platform/config/haproxy]
      - service: keepalived
        command: [/bin/bash, /etc/platform/start.sh, --config-test]
      - service: health
        command: [haproxy, -c, -q, -f, /etc/platform/haproxy.cfg]
    __edge_reloads:
      # HAProxy too: their order matters.
      - service: nginx
        host_command: [/usr/bin/python3, config/scripts/reload.py]
      # The virtual address stays where it is.
      - service: keepalived
        signal: HUP
