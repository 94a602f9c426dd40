---
hosts: {mol-default: 173}
vip: 174
groups: [redis, registry]
settings:
  platform_accept_risks: [REDIS_TOO_FEW_NODES]
