---
galaxy_info:
  author: Nova Corrente platform team
  description: Back up the platform, keep the backups and test the restore
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [infrastructure, backup]
dependencies:
  - role: novacorrente.platform.platform
