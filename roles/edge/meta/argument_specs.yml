---
argument_specs:
  main:
    short_description: Run a member of the edge
    description:
      - The edge answers on the virtual address C(platform_vip). keepalived keeps that on one of the hosts, nginx ends TLS and shows the web application,
        HAProxy behind it chooses the member of the API, and the member of MinIO for S3 on port 9000.
      - The firewall and kernel settings of these hosts are made by the role C(host), certificates by the role C(tls).
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      edge_nginx_image:
        type: str
        default: "{{ __platform_nginx_image }}"
        description:
          - Image reference with digest of nginx 1.25 or newer, with curl. By default C(platform_images.nginx).
          - Without the group C(frontend), C(platform_images.frontend) comes first, and the edge serves its files.
      edge_serves_files:
        type: bool
        description: Whether paths without a route get the files of the image instead of 404. True unless the image is C(platform_images.nginx).
      edge_haproxy_image:
        type: str
        default: '{{ platform_images.haproxy }}'
        description: Image reference with digest of HAProxy 3.0 or later. It needs bash for its health check.
      edge_keepalived_image:
        type: str
        default: '{{ platform_images.keepalived }}'
        description: Image reference with digest of keepalived 2.2 or later, with bash, iproute2 and setpriv.
      edge_uid:
        type: int
        default: 10101
        description: User and group number that nginx and HAProxy run as.
      edge_nginx_memory_mib:
        type: int
        default: 256
        description: Memory limit of nginx in MiB, request bodies on their way to the API included. The default is less on a small host.
      edge_nginx_cpus:
        type: float
        default: 2.0
        description: Limit of nginx in CPUs.
      edge_haproxy_memory_mib:
        type: int
        default: 256
        description: Memory limit of HAProxy in MiB. The default is less on a small host.
      edge_haproxy_cpus:
        type: float
        default: 2.0
        description: Limit of HAProxy in CPUs.
      edge_keepalived_memory_mib:
        type: int
        default: 64
        description: Memory limit of keepalived in MiB. The default is less on a small host.
      edge_keepalived_cpus:
        type: float
        default: 0.5
        description: Limit of keepalived in CPUs.
      edge_threads:
        type: int
        default: 2
        description: Workers of nginx.
      edge_haproxy_threads:
        type: int
        description: Threads of HAProxy. By default 1, or O(edge_threads) if that is above 2.
      edge_max_connections:
        type: int
        default: 2048
        description: >-
          Connections that each worker of nginx, and all of HAProxy, holds at once. Of these 80 % are for requests and WebSockets of clients and 15 % for
          those of S3. A connection with TLS takes about 60 KiB of memory.
      edge_interface:
        type: str
        default: ''
        description: Network interface that carries the virtual address. Empty means the one that has C(platform_address), found when keepalived starts.
      edge_vip_prefix:
        type: int
        default: 32
        description: Length of the prefix with which the virtual address is added, 1 to 32.
      edge_virtual_router_id:
        type: int
        default: 51
        description: Number of the VRRP router, 1 to 255; one of its own for each platform in a network.
      edge_load_balancer_networks:
        type: list
        elements: str
        default: []
        description:
          - Networks in CIDR form from which an external load balancer connects and checks health. With any, the edge runs without keepalived, and
            C(platform_vip) is the load balancer's address.
      edge_load_balancer_seconds:
        type: int
        default: 30
        description:
          - Seconds that the load balancer needs at most to take a host out, or to put it back. Use its check interval times its larger threshold, plus
            one interval.
      edge_proxy_protocol:
        type: bool
        default: false
        description: Whether the load balancer sends the PROXY protocol, version 1 or 2. It then connects to port 8880 for HTTP and 8443 for HTTPS.
      edge_vrrp_password:
        type: str
        required: true
        no_log: true
        description: Shared password of the edge hosts for VRRP. What goes over the network is derived from it.
      edge_certificate:
        type: str
        default: '{{ platform_leaf_certificate }}'
        description:
          - Certificate with its chain that clients are shown, as PEM text.
          - By default what the role C(tls) made, which is the public certificate if ACME brought one. Renewed without a restart.
          - The CA of another one has to be among those that the hosts trust (C(update-ca-certificates)), because gates verify it as a client would.
      edge_certificate_key:
        type: str
        default: '{{ platform_leaf_key }}'
        no_log: true
        description: Key of O(edge_certificate), as PEM text. Secret.
      edge_server_names:
        type: list
        elements: str
        default: '{{ [platform_domain, platform_vip, platform_address] }}'
        description: Names that are handed on as C(Host) and used in redirects. Requests for any other are treated as for C(platform_domain).
      edge_trusted_proxies:
        type: list
        elements: str
        default: []
        description: >-
          The proxies in front of the edge, as `cloudflare` or as the networks that they connect from. Their headers name
          the client and its protocol, and public certificates are ordered through them. They must connect by IPv4.
      edge_hsts:
        type: str
        default: max-age=31536000; includeSubDomains
        description: Value of the header C(Strict-Transport-Security).
      edge_content_security_policy:
        type: str
        default: default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'
        description: Value of the header C(Content-Security-Policy) of pages. Answers of the API get a stricter one.
      edge_permissions_policy:
        type: str
        default: camera=(), geolocation=(), microphone=(), payment=(), usb=()
        description: Value of the header C(Permissions-Policy) of pages.
      edge_max_body_mib:
        type: int
        description: Largest request body in MiB; a larger one is answered with 413. By default 1, or 1024 if C(platform_security_profile) is V(standard).
      edge_request_rate:
        type: int
        default: 50
        description: Requests a second that a client address may go on making; more are answered with 429.
      edge_request_burst:
        type: int
        description: Requests above O(edge_request_rate) that are let through at once. By default 200, or 500 if C(platform_security_profile) is V(standard).
      edge_auth_rate:
        type: int
        default: 10
        description: >-
          Requests a minute that a client address may go on making under C(/api/v1/auth/). The API has a limit of its own, C(api_login_attempts_per_minute).
      edge_auth_burst:
        type: int
        default: 5
        description: Requests above O(edge_auth_rate) that are let through at once.
      edge_connections_per_client:
        type: int
        description: >-
          Connections (with HTTP/2, requests) that a client address may have open at once. Those without a request are limited by the firewall
          (C(host_firewall_connections_per_client)). By default 100, or 300 if C(platform_security_profile) is V(standard).
      edge_unlimited_networks:
        type: list
        elements: str
        default: []
        description: Networks in CIDR form whose clients have no limit of requests and connections, such as those of load tests.
      edge_logged_parameters:
        type: list
        elements: str
        default: []
        description: Query parameters, such as C(page), whose values the log and release tests may have.
      edge_client_timeout_seconds:
        type: int
        description: How long a client may pause while it sends a body or receives an answer. By default 300, and 15 with the profile `strict`.
      edge_gzip:
        type: bool
        default: true
        description: Compress HTML, CSS, JavaScript, SVG and JSON that an application sends uncompressed.
      edge_passed_headers:
        type: list
        elements: str
        default: []
        description: Headers of an application's answers that are passed on although the edge would replace or drop them, such as `Server` or `Date`.
      edge_error_pages:
        type: dict
        default: {}
        description: >-
          HTML that browsers get for the edge's own errors, by status (403, 404, 413, 429, 502, 503, 504) or as `default`. `%STATUS%`, `%TITLE%`, `%DETAIL%`
          and `%REQUEST_ID%` are filled in.
      edge_ipv6:
        type: bool
        description: >-
          Also take connections on the IPv6 addresses of the edge's hosts. By default it follows `platform_host_ipv6`.
          Not with `edge_load_balancer_networks`, since the load balancer takes IPv6 itself.
      edge_vip6:
        type: str
        default: ""
        description: An IPv6 address that moves between the hosts together with `platform_vip`. It needs `edge_ipv6`.
      edge_websocket_timeout_seconds:
        type: int
        default: 3600
        description: Seconds that a WebSocket may be silent before it is closed.
      edge_reload_grace_seconds:
        type: int
        default: 60
        description: Seconds that connections may last on after a reload; then clients reconnect.
      edge_stop_grace_seconds:
        type: int
        default: 10
        description: Seconds that requests have to end when a container stops. The virtual address has left the host before, on a rollout.
      edge_waf_mode:
        type: str
        choices: ["off", detect, standard, block]
        default: "{{ {'hardened': 'detect', 'standard': 'standard', 'strict': 'block'}.get(platform_security_profile, 'off') }}"
        description:
          - Mode of the web application firewall. V(detect) only logs. V(standard) blocks clear attacks in the URL and headers, and logs what V(block) would
            refuse in bodies. Any but V(off) needs an nginx image with ModSecurity.
      edge_waf_lenient:
        type: bool
        description:
          - Whether the modes V(detect) and V(block) accept any method, content type and file name, and look only for clear attacks in the URL and headers,
            as V(standard) always does. Bodies above 1 MiB are then not checked. True if C(platform_security_profile) is V(standard).
      edge_waf_applications:
        type: dict
        default: {}
        description: Modes that replace O(edge_waf_mode), by application.
      edge_waf_exclusions:
        type: list
        elements: dict
        default: []
        description: What the web application firewall leaves out. An exclusion with a path alone turns all rules off there.
        options:
          application:
            type: str
            required: true
            description: Name of an application or tier with routes.
          path:
            type: str
            description: Path below which it applies, in any script or percent-encoded. By default all routes of the application.
          rules:
            type: list
            elements: int
            description: Numbers of rules, as the log has them. By default all.
          targets:
            type: list
            elements: str
            description: Parts of the request that these rules skip, as the log has them, such as C(ARGS:json.text) or C(ARGS:descrição). By default all.
          reason:
            type: str
            required: true
            description: Why it is needed.
      edge_waf_paranoia:
        type: int
        default: 1
        description: Paranoia level of the Core Rule Set, 1 to 4. Higher levels need more exclusions.
      edge_waf_threshold:
        type: int
        default: 5
        description: Anomaly score at which a request is blocked. One critical rule scores 5.
      edge_waf_body_kib:
        type: int
        default: 128
        description: Largest form, JSON or XML in KiB that is parsed, without uploaded files. A larger one matches rule 11, and is blocked.
      edge_waf_content_types:
        type: list
        elements: str
        default: [application/octet-stream, application/pdf, image/jpeg, image/png, text/csv]
        description: Types of request bodies that are accepted beside forms, JSON and XML. They are not parsed.
      edge_waf_rule_set:
        type: dict
        default: {}
        description: A release archive of the Core Rule Set in place of the image's rules, as C(src), its absolute path on the controller, and C(sha256).
      edge_limits:
        type: list
        elements: dict
        default: []
        description: Limits for each client address, beside those for the whole edge. What exceeds one is answered with 429.
        options:
          application:
            type: str
            required: true
            description: Name of an application or tier with routes.
          path:
            type: str
            description: Path below which it applies. By default all routes of the application.
          rate:
            type: int
            description: Requests in each second or minute.
          per:
            type: str
            choices: [second, minute]
            default: second
            description: Unit of the rate.
          burst:
            type: int
            description: Requests above the rate that are let through at once. By default as many as the rate.
          connections:
            type: int
            description: Requests that may be open at once.
      edge_ban_after:
        type: int
        description:
          - Requests of one address that are blocked, or exceed a rate, within O(edge_ban_window_seconds) before it is banned. V(0) bans nobody.
          - By default 100 if C(platform_security_profile) is V(strict), and otherwise 0.
      edge_ban_window_seconds:
        type: int
        default: 60
        description: Seconds over which refused requests are counted.
      edge_ban_seconds:
        type: int
        default: 600
        description: Seconds for which applications answer a banned address with 429.
      edge_tls_curves:
        type: list
        elements: str
        description:
          - Groups for the TLS key exchange. Empty leaves them to OpenSSL, and is the default if C(platform_security_profile) is V(basic).
          - Otherwise the default is X25519MLKEM768, which needs OpenSSL 3.5 in the images, X25519, prime256v1 and secp384r1.
      edge_api_members:
        type: dict
        description: Hosts of the API, as certificate name and address.
      edge_api_slots:
        type: dict
        default: {a: 8001, b: 8002}
        description: Ports of a host on which a member of the API can answer. The second one is used during a rollout.
      edge_api_timeout_seconds:
        type: int
        default: 15
        description:
          - Seconds that a member of the API may take before its answer begins. Requests without effect (GET, HEAD, OPTIONS) then go to another member,
            twice at most; others are answered with 504.
      edge_check_interval_ms:
        type: int
        default: 2000
        description:
          - Milliseconds between two health checks of a server that answers, and what its TLS handshake may take (2000 at most). A server that is down is
            checked twice as often, and four times as often while its state is changing. The second failure takes it out, the second success
            brings it back. An empty slot of an application is checked eight times as often.
      edge_s3_members:
        type: dict
        description: Hosts of MinIO, as certificate name and address.
      edge_s3_health_path:
        type: str
        default: /minio/health/cluster/read
        description: Path that MinIO is asked for health under. By default members stay in as long as the cluster can be read, even when it can't be written.
      edge_s3_timeout_seconds:
        type: int
        default: 300
        description: Seconds that an S3 connection may be silent before it is closed.
