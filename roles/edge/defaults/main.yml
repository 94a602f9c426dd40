---
# Each variable is documented in meta/argument_specs.yml.
edge_nginx_image: "{{ __platform_nginx_image }}"
edge_serves_files: "{{ edge_nginx_image != platform_images.nginx | default('') }}"
edge_haproxy_image: "{{ platform_images.haproxy }}"
edge_keepalived_image: "{{ platform_images.keepalived }}"
edge_uid: 10101

edge_nginx_memory_mib: "{{ __platform_catalog.edge.limits.edge_nginx_memory_mib | default(256) | int }}"
edge_nginx_cpus: 2.0
edge_haproxy_memory_mib: "{{ __platform_catalog.edge.limits.edge_haproxy_memory_mib | default(256) | int }}"
edge_haproxy_cpus: 2.0
edge_keepalived_memory_mib: "{{ __platform_catalog.edge.limits.edge_keepalived_memory_mib | default(64) | int }}"
edge_keepalived_cpus: 0.5
edge_threads: 2
edge_haproxy_threads: "{{ edge_threads | int if edge_threads | int > 2 else 1 }}"
edge_max_connections: 2048

# The virtual address.
edge_interface: ""
edge_vip_prefix: 32
edge_virtual_router_id: 51
edge_vip6: ""

# An external load balancer in place of the virtual address.
edge_load_balancer_networks: []
edge_load_balancer_seconds: 30
edge_proxy_protocol: false

# What clients meet.
edge_certificate: "{{ platform_leaf_certificate }}"
edge_certificate_key: "{{ platform_leaf_key }}"
edge_server_names: "{{ [platform_domain, platform_vip, platform_address] }}"
edge_trusted_proxies: []
edge_ipv6: "{{ __platform_edge_ipv6 }}"
edge_hsts: max-age=31536000; includeSubDomains
edge_content_security_policy: default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'
edge_permissions_policy: camera=(), geolocation=(), microphone=(), payment=(), usb=()
edge_max_body_mib: "{{ 1024 if platform_security_profile == 'standard' else 1 }}"
edge_request_rate: 50
edge_request_burst: "{{ 500 if platform_security_profile == 'standard' else 200 }}"
edge_auth_rate: 10
edge_auth_burst: 5
edge_connections_per_client: "{{ 300 if platform_security_profile == 'standard' else 100 }}"
edge_unlimited_networks: []
edge_logged_parameters: []
edge_client_timeout_seconds: "{{ 15 if platform_security_profile == 'strict' else 300 }}"
edge_gzip: true
edge_passed_headers: []
edge_error_pages: {}
edge_websocket_timeout_seconds: 3600
edge_reload_grace_seconds: 60
edge_stop_grace_seconds: 10

# Protection: docs/guides/security.md.
edge_waf_mode: "{{ {'hardened': 'detect', 'standard': 'standard', 'strict': 'block'}.get(platform_security_profile, 'off') }}"
edge_waf_lenient: "{{ platform_security_profile == 'standard' }}"
edge_waf_applications: {}
edge_waf_exclusions: []
edge_waf_paranoia: 1
edge_waf_threshold: 5
edge_waf_body_kib: 128
edge_waf_content_types: [application/octet-stream, application/pdf, image/jpeg, image/png, text/csv]
edge_waf_rule_set: {}
edge_limits: []
edge_ban_after: "{{ 100 if platform_security_profile == 'strict' else 0 }}"
edge_ban_window_seconds: 60
edge_ban_seconds: 600
edge_tls_curves: "{{ [] if platform_security_profile == 'basic' else ['X25519MLKEM768', 'X25519', 'prime256v1', 'secp384r1'] }}"

# What is behind.
edge_api_members: "{{ dict(groups['api'] | default([]) | zip(groups['api'] | default([]) | novacorrente.platform.addresses(hostvars))) }}"
edge_api_slots: {a: 8001, b: 8002}
edge_api_timeout_seconds: 15
edge_check_interval_ms: 2000
edge_s3_members: "{{ dict(groups['minio'] | default([]) | zip(groups['minio'] | default([]) | novacorrente.platform.addresses(hostvars))) }}"
edge_s3_health_path: /minio/health/cluster/read
edge_s3_timeout_seconds: 300
