---
galaxy_info:
  author: Nova Corrente platform team
  description: Project, inventories, credentials, job templates, schedules and a workflow for the platform in AWX
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
  galaxy_tags: [infrastructure]
dependencies: []
