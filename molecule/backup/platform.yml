---
hosts: {mol-backup: 185}
vip: 174
groups: [backup, redis, registry]
settings:
  platform_accept_risks: [REDIS_TOO_FEW_NODES]
