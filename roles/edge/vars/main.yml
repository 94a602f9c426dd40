---
__edge_root: "{{ platform_root }}/edge"
__edge_routing: "{{ __platform_catalog | novacorrente.platform._edge_routing(hostvars, platform_domain, __edge_overrides, __edge_unrouted | default([])) }}"
# Two backends have variables of this role beside their descriptors.
__edge_overrides: "{{ __edge_s3 | combine(__edge_api if __platform_example_api else {}) }}"
__edge_api:
  app_api:
    {members: "{{ edge_api_members }}", slots: "{{ edge_api_slots }}",
     timeout_seconds: "{{ edge_api_timeout_seconds }}"}
__edge_s3:
  s3: {members: "{{ edge_s3_members }}", health: "{{ edge_s3_health_path }}", timeout_seconds: "{{ edge_s3_timeout_seconds }}"}
__edge_members: "{{ groups['edge'] | novacorrente.platform.addresses(hostvars) }}"

# Mozilla's intermediate recommendation; the suites of TLS 1.3 are the library's own.
__edge_ciphers: "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:\
  ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305"

# No other host could take the local virtual address over, so a check of the edge would be of no use to keepalived.
__edge_keeps_address: "{{ platform_light_idle | bool and platform_vip == __platform_local_vip }}"
# Each of several hosts holds the local virtual address for itself: they are no VRRP peers, and hand nothing over.
__edge_apart: "{{ platform_vip == __platform_local_vip and groups['edge'] | length > 1 }}"

# HAProxy tries a request on this many members at most, nginx waits for all of them.
__edge_tries: 3

# Seconds for which clients use one connection.
__edge_keepalive_seconds: 20

# nginx's directory for request bodies, which counts as memory. It does not follow edge_max_body_mib, so that a change of that needs no restart.
__edge_buffer_mib: "{{ [64, edge_nginx_memory_mib | int // 2] | max }}"

# Behind an external load balancer. The ports are also in plugins/plugin_utils/_edge/load_balancer.py, for the firewall.
__edge_balanced: "{{ edge_load_balancer_networks | length > 0 }}"
__edge_health_port: 8480
__edge_tcp_offset: 400
# The container that brings clients to this host, and so is the first to stop.
__edge_front: "{{ 'health' if __edge_balanced else 'keepalived' }}"

__edge_protection: >-
  {{ __platform_catalog | novacorrente.platform._edge_protection({'edge_waf_mode': edge_waf_mode, 'edge_waf_applications': edge_waf_applications,
     'edge_waf_exclusions': edge_waf_exclusions, 'edge_limits': edge_limits, 'edge_ban_after': edge_ban_after | int,
     'edge_max_body_mib': edge_max_body_mib | int, 'edge_waf_lenient': edge_waf_lenient | bool}) }}
__edge_rule_files: "{{ edge_waf_rule_set | novacorrente.platform._edge_rule_set('release/config/nginx/crs') }}"
__edge_page_files: >-
  {{ dict(['release/config/nginx/pages/'] | product(edge_error_pages, ['.html']) | map('join') | zip(edge_error_pages.values())) }}
__edge_login_files: >-
  {{ dict(['live/private/logins-'] | product(__edge_routing.guarded) | map('join')
          | zip(query('novacorrente.platform._app', *__edge_routing.guarded, part='logins') if __edge_routing.guarded else [])) }}
__edge_switches: >-
  {{ dict(['live/switches/maintenance-'] | product(__edge_routing.maintenance) | map('join')
          | zip(__edge_routing.maintenance.values())) }}
__edge_files: "{{ __edge_rule_files | combine(__edge_page_files, __edge_login_files, __edge_switches) }}"
__edge_tcp_ports: "{{ __edge_routing.backends | map(attribute='streams') | flatten | map(attribute='port') | sort }}"
__edge_waf_module: /usr/lib/nginx/modules/ngx_http_modsecurity_module.so
__edge_never_banned: >-
  {{ (edge_unlimited_networks + __platform_proxy_networks + edge_load_balancer_networks + platform_operations_networks + [platform_container_networks])
     | unique | sort }}

# The options of the modules that the engine and the task files call.
__edge_release_options:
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

__edge_gate_options:
  members: "{{ groups['edge'] | novacorrente.platform.members(hostvars, 443) | map('combine', {'server_name': platform_domain}) }}"
  # The edge's own page: whether an application answers is not for the edge to say.
  path: /.platform/edge
  ca_file: "{{ __edge_root }}/live/tls/ca.crt"
  edge_tls_name: "{{ __platform_edge_tls_name | default('') }}"
  # Many load balancers do not let a host reach itself through them.
  through: "{{ omit if __edge_balanced else 'https://' ~ platform_domain ~ '/.platform/edge' }}"
  through_address: "{{ platform_vip }}:443"
