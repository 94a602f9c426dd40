---
# Virtual address, nginx and HAProxy. What is commented out has the default that is shown; all variables: roles/edge/README.md.

# The interface that carries the virtual address (ip -br address). Empty: the one that has the host's own address.
# edge_interface: ""
# edge_vip_prefix: 32

# Number of the virtual router, 1 to 255; no other one in the same network may have it.
edge_virtual_router_id: 51

# Proxies in front of the edge: [cloudflare], or the networks that they connect from.
# edge_trusted_proxies: []

# What one client may ask for: requests a second and at once, connections, size of a request's body.
# edge_request_rate: 50
# edge_request_burst: 500
# edge_connections_per_client: 300
# edge_max_body_mib: 1024

# edge_nginx_memory_mib: 256
# edge_haproxy_memory_mib: 256
