---
galaxy_info:
  author: Nova Corrente platform team
  description: A tier from outside the collection that greets over TLS
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies:
  - role: novacorrente.platform.platform
