---
hosts: {mol-docker: 176}
vip: 174
# Redis is not deployed. Its group gives the registry an image.
groups: [registry, redis]
