---
galaxy_info:
  author: Nova Corrente platform team
  description: The dashboard of the example application
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [frontend, nginx]
dependencies:
  - role: novacorrente.platform.platform
