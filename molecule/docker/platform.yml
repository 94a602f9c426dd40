---
hosts: {mol-docker: 176}
vip: 174
# Redis is not deployed. Its group gives the registry an image.
groups: [registry, redis]
settings:
  # With it, the registry is started by a program of the role host, which does not run here.
  platform_light_idle: false
