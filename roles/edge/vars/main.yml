---
__edge_root: "{{ platform_root }}/edge"
__edge_routing: "{{ lookup('novacorrente.platform.edge_routing') }}"
__edge_members: "{{ groups['edge'] | novacorrente.platform.addresses(hostvars) }}"

# Mozilla's intermediate recommendation; the suites of TLS 1.3 are the library's own.
__edge_ciphers: "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:\
  ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305"

# HAProxy tries a request on this many members at most, nginx waits for all of them.
__edge_tries: 3

# Seconds for which clients use one connection.
__edge_keepalive_seconds: 20
