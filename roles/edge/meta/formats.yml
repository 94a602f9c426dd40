---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
edge_nginx_image: word
edge_haproxy_image: word
edge_keepalived_image: word
edge_nginx_memory_mib: [6, 16777216]
edge_haproxy_memory_mib: [6, 16777216]
edge_keepalived_memory_mib: [6, 16777216]
edge_threads: [1, 4096]
edge_haproxy_threads: [1, 4096]
edge_max_connections: [10, 10000000]
edge_logged_parameters: identifier
edge_interface: interface
edge_vip_prefix: [1, 32]
edge_virtual_router_id: [1, 255]
edge_load_balancer_networks: network4
edge_load_balancer_seconds: [1, 600]
edge_certificate: pem
edge_certificate_key: pem
edge_server_names: word
edge_trusted_proxies: proxy
edge_hsts: header
edge_content_security_policy: header
edge_permissions_policy: header
edge_request_rate: [1, 10000000]
edge_request_burst: [1, 10000000]
edge_auth_rate: [1, 10000000]
edge_auth_burst: [1, 10000000]
edge_connections_per_client: [1, 65535]
edge_unlimited_networks: network
edge_waf_exclusions.reason: text
edge_waf_paranoia: [1, 4]
edge_waf_threshold: [1, 10000]
edge_waf_body_kib: [1, 1048576]
edge_waf_content_types: word
edge_limits.rate: [0, 10000000]
edge_limits.burst: [0, 10000000]
edge_limits.connections: [0, 65535]
edge_ban_after: [0, 1000000]
edge_ban_window_seconds: [1, 86400]
edge_ban_seconds: [1, 604800]
edge_tls_curves: name
edge_api_members: word
edge_api_members.<key>: word
edge_api_slots: word
edge_api_slots.<key>: name
edge_check_interval_ms: [4, 3600000]
edge_s3_members: word
edge_s3_members.<key>: word
edge_s3_health_path: word
edge_client_timeout_seconds: [1, 86400]
edge_passed_headers: name
edge_error_pages: text
edge_error_pages.<key>: name
edge_vip6: word
