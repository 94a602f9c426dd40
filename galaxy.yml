---
namespace: novacorrente
name: platform
version: 0.7.0
readme: README.md
authors:
  - Nova Corrente platform team (https://github.com/novacorrente)
description: >-
  Run container images on Debian hosts, with PostgreSQL, MongoDB, Redis, Neo4j and S3, TLS, monitoring and
  backups, and update them without failed requests.
license:
  - GPL-3.0-or-later
tags:
  - infrastructure
  - database
  - storage
  - docker
  - minio
  - mongodb
  - postgresql
  - redis
  - nginx
  - backup
dependencies:
  community.crypto: ">=3.0.0"
  community.docker: ">=4.0.0"
  community.general: ">=11.0.0"
repository: https://github.com/novacorrente/platform
documentation: https://github.com/novacorrente/platform/blob/main/README.md
homepage: https://github.com/novacorrente/platform
issues: https://github.com/novacorrente/platform/issues
build_ignore:
  - .ansible
  - .cache
  - .ci
  - .config
  - .git
  - .github
  - .lab
  - .mypy_cache
  - .pytest_cache
  - .ruff_cache
  - .venv
  - .gitignore
  - .hypothesis
  - "*.tar.gz"
  - Makefile
  - ansible.cfg
  - cli
  - collections
  - examples/pipeline/source
  # The lab is made from the repository; its secrets and certificates belong to one machine.
  - inventories/demo
  - inventories/lab
  - inventories/*/.platform
  - inventories/*/pki
  - inventories/*/reports
  - inventories/*/group_vars/all/vault.yml
  - inventories/*/group_vars/all/vault-password
  - mkdocs.yml
  - molecule
  - node_modules
  - requirements.in
  - requirements.txt
  - tests
  - tools
