---
# SPDX-License-Identifier: GPL-3.0-or-later
# The manual as a searchable site. tools/check-docs builds it.
site_name: Nova Corrente platform
repo_url: https://github.com/novacorrente/platform
edit_uri: ""
site_dir: .cache/site
strict: true
theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, navigation.sections, search.highlight]
hooks: [tools/docs_site.py]
markdown_extensions:
  - pymdownx.superfences
  - toc: {permalink: true}
validation:
  anchors: warn
  omitted_files: warn
  unrecognized_links: warn
nav:
  - Start:
      - Overview: index.md
      - tutorial.md
      - concepts.md
      - guides/whole-system.md
      - guides/replace-the-example.md
      - guides/inventories.md
      - Install, and add staging: guides/install.md
      - guides/first-run-errors.md
      - guides/static-site.md
      - guides/move-from-compose.md
      - guides/commands-compared.md
      - guides/domains.md
      - guides/production-checklist.md
      - Português: pt-BR.md
      - guides/whole-system.pt-BR.md
  - Every day:
      - guides/operate.md
      - guides/deploy-an-application.md
      - guides/build-images.md
      - guides/test-a-release.md
      - guides/update-images.md
      - guides/roll-back-with-data.md
      - guides/secrets.md
      - guides/secrets-manager.md
      - guides/logs.md
      - guides/dump-and-import.md
      - guides/work-in-a-team.md
      - guides/previews.md
      - guides/github-actions.md
      - guides/other-ci.md
      - guides/upgrade.md
  - Incidents:
      - runbooks.md
      - runbooks/outages.md
      - runbooks/restore.md
      - runbooks/lost-hosts.md
      - runbooks/postgresql-recovery.md
      - runbooks/security.md
      - runbooks/alerts.md
      - guides/training.md
  - Data:
      - guides/off-site-backups.md
      - guides/back-up-volumes.md
      - guides/run-a-database.md
      - guides/postgresql-extensions.md
      - guides/upgrade-postgresql.md
      - guides/managed-services.md
  - Monitoring and security:
      - guides/monitoring.md
      - guides/on-call.md
      - guides/dashboards.md
      - guides/self-healing.md
      - guides/people.md
      - guides/protect-the-edge.md
      - guides/harden-and-audit.md
      - guides/scan-images.md
  - Growing:
      - guides/move-to-another-server.md
      - guides/add-or-remove-a-host.md
      - guides/load-balancer.md
      - guides/grow-s3.md
      - guides/kubernetes.md
      - awx.md
  - Reference:
      - reference/corrente.md
      - reference/applications.md
      - reference/http.md
      - reference/presets.md
      - reference/restores.md
      - reference/sizes.md
      - reference/files.md
      - reference/versions.md
      - validation.md
      - reference/kubernetes.md
      - reference/state.md
      - reference/testing.md
      - measurements.md
      - reference/playbooks/README.md
      - Roles and variables: reference/roles/*
  - Development:
      - contributing.md
      - guides/lab.md
      - guides/add-a-tier.md
      - guides/roll-your-own-service.md
      - reference/tier-descriptor.md
      - dependencies.md
      - Design: design/*
