---
galaxy_info:
  author: Nova Corrente platform team
  description: Any container image as an application of the platform
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [container, deployment]
dependencies:
  - role: novacorrente.platform.platform
