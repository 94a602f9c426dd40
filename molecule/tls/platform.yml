---
hosts: {mol-tls: 177}
vip: 174
# These groups need certificates, and no image.
groups: [registry, backup, prometheus]
