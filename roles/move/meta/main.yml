---
# SPDX-License-Identifier: GPL-3.0-or-later
galaxy_info:
  author: Nova Corrente platform team
  description: Move a one-host platform to another server
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [infrastructure]
dependencies:
  - role: novacorrente.platform.platform
