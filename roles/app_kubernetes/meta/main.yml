---
galaxy_info:
  author: Nova Corrente platform team
  description: An application of the platform on a Kubernetes cluster
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [kubernetes, deployment]
dependencies:
  - role: novacorrente.platform.platform
