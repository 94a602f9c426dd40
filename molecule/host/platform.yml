---
hosts: {mol-host: 175}
vip: 174
# These groups open ports in the firewall, and need no image.
groups: [registry, backup]
