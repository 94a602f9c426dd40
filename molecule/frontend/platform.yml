---
hosts: {mol-frontend: 186}
vip: 187
groups: [edge, frontend, registry]
settings:
  platform_accept_risks: [EDGE_TOO_FEW_HOSTS]
