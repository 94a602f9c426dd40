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
      - guides/install.md
      - guides/first-run-errors.md
      - guides/move-from-compose.md
      - guides/whole-system.md
      - guides/inventories.md
      - Português: pt-BR.md
      - guides/whole-system.pt-BR.md
  - Deploy:
      - guides/deploy-an-application.md
      - guides/domains.md
      - guides/secrets.md
      - guides/test-a-release.md
      - guides/update-images.md
      - guides/github-actions.md
      - awx.md
  - Operate:
      - guides/operate.md
      - guides/monitoring.md
      - guides/people.md
      - guides/security.md
      - guides/upgrade.md
  - Incidents:
      - runbooks.md
      - runbooks/outages.md
      - runbooks/restore.md
      - runbooks/lost-hosts.md
      - runbooks/postgresql-recovery.md
      - runbooks/security.md
      - runbooks/alerts.md
  - Data:
      - guides/off-site-backups.md
      - guides/roll-back-with-data.md
      - guides/dump-and-import.md
      - guides/postgresql-extensions.md
      - guides/upgrade-postgresql.md
  - Grow:
      - guides/add-or-remove-a-host.md
      - guides/kubernetes.md
  - Reference:
      - reference/corrente.md
      - reference/applications.md
      - reference/http.md
      - reference/presets.md
      - reference/restores.md
      - reference/versions.md
      - reference/public.md
      - design/rollouts.md
      - validation.md
      - reference/playbooks/README.md
      - Roles and variables: reference/roles/*
      - reference/testing.md
      - measurements.md
  - Development:
      - contributing.md
      - guides/lab.md
      - reference/tier-descriptor.md
      - guides/roll-your-own-service.md
      - design/code.md
      - reference/state.md
