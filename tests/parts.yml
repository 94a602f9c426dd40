---
# SPDX-License-Identifier: GPL-3.0-or-later
# The parts of `make test-all`, and with `rare` those of `make test-rare`.
#
#   run      a Bash command
#   lane     `one-host` has the shared host, and `beside` runs at the same time. `alone` follows, with both processors.
#   minutes  its usual time on two cores, beside the other lane
#   disk_gib the free disk that it needs, by default 20
#   paths    `make test-changed` takes the part if one of these has changed, or a path of tests/ in its command

journey:
  run: pytest tests/e2e/journey
  lane: one-host
  minutes: 14
  paths: [cli, playbooks, plugins, programs, roles, images, tests/images, tests/e2e/harness]
commands:
  run: >-
    pytest tests/e2e/one_host/test_commands.py tests/e2e/one_host/test_kept_files.py tests/e2e/one_host/test_team.py
    tests/e2e/one_host/test_removal.py
  lane: one-host
  minutes: 15
  paths: [cli, programs/ops, programs/ops_base, docs/guides/dump-and-import.md, "plugins/*/_host", playbooks/remove.yml,
          playbooks/db_import.yml, "plugins/*/_rollout/sequences/data_import.py", "plugins/*/_state", roles/init,
          "plugins/*/_release"]
data:
  run: pytest tests/e2e/one_host/test_refusals.py tests/e2e/one_host/test_data.py
  lane: one-host
  minutes: 16
  paths: ["plugins/*/_rollout", "plugins/*/_backup", playbooks, roles/rollout, roles/backup, programs/backup,
          programs/volumes, cli/corrente/commands/recover.py, docs/guides/roll-back-with-data.md]
applications:
  run: >-
    pytest tests/e2e/one_host/test_people.py tests/e2e/one_host/test_added_service.py tests/e2e/one_host/test_copies.py
    tests/e2e/one_host/test_jobs.py tests/e2e/one_host/test_applications.py
  lane: one-host
  minutes: 14
  paths: [roles/app, roles/edge, roles/host, roles/preview_proxy, "plugins/*/_apps", "plugins/*/_copies",
          "plugins/*/_edge", "plugins/*/_host", programs/copies, cli/corrente/compose, "plugins/*/_release",
          docs/guides/test-a-release.md, "plugins/*/_project"]
incidents:
  run: >-
    pytest tests/e2e/one_host/test_stateful_service.py tests/e2e/one_host/test_runbooks.py
    tests/e2e/one_host/test_healing.py tests/e2e/one_host/test_boot.py tests/e2e/one_host/test_off_site_backups.py
  lane: one-host
  minutes: 20
  paths: [docs/runbooks, docs/guides/deploy-an-application.md, playbooks, roles/app, roles/backup, programs/copies,
          programs/ops, "plugins/*/_copies", examples/mariadb, programs/backup, cli/corrente/commands/secrets.py,
          cli/corrente/commands/recover.py, docs/guides/off-site-backups.md, roles/healing, programs/watch]

lint:
  run: make lint
  lane: beside
  minutes: 7
  paths: ["*"]
unit:
  run: make unit
  lane: beside
  minutes: 19
  paths: ["*"]
integration:
  run: make integration
  lane: beside
  minutes: 15
  paths: [cli, playbooks, plugins, programs, roles, inventories, docs/runbooks, tests/integration, tests/standins, tools]
servers-plugins:
  run: tools/check-servers -n 2 tests/integration/plugins
  lane: beside
  minutes: 4
  paths: [plugins/modules, plugins/module_utils, tests/standins]
servers-cli:
  run: tools/check-servers -n 2 tests/integration/cli tests/integration/project
  lane: beside
  minutes: 12
  paths: [cli, programs/ops, programs/ops_base, roles/init, "plugins/*/_project", "plugins/*/_state",
          "plugins/*/_updates", "plugins/*/_secrets", tests/standins]
servers-edge:
  run: tools/check-servers -n 2 tests/integration/roles/edge
  lane: beside
  minutes: 4
  paths: [roles/edge, "plugins/*/_edge", tests/standins, inventories/prod]
servers-monitoring:
  run: >-
    tools/check-servers -n 2 --ignore-glob='*/test_*page*.py' --ignore-glob='*/test_charts.py'
    tests/integration/roles/monitoring
  lane: beside
  minutes: 4
  paths: ["roles/prometheus*", roles/healing, "roles/log*", roles/tracestore, programs/watch, tests/standins]
servers-backup:
  run: tools/check-servers -n 2 --ignore-glob='*/test_stores_together.py' tests/integration/roles/backup
  lane: beside
  minutes: 15
  paths: [roles/backup, programs/backup, programs/backup_base, programs/volumes, tests/standins]
servers-postgresql:
  run: tools/check-servers -n 2 tests/integration/roles/postgresql
  lane: beside
  minutes: 9
  paths: [roles/postgresql, "plugins/*/_postgresql", images/postgresql, tests/standins]
servers-roles:
  run: tools/check-servers -n 2 --ignore-glob='*/roles/*/*' tests/integration/roles
  lane: beside
  minutes: 8
  paths: [roles, tests/standins, inventories/prod]
example:
  run: make apps && tools/check-servers apps
  lane: beside
  minutes: 12
  paths: [examples/pipeline]
images:
  run: pytest tests/integration/test_stand_ins.py tests/integration/test_private_clone.py
  lane: beside
  minutes: 2
  paths: [images, examples, tests/images, tools/images.py]
molecule:
  run: make molecule-quick
  lane: beside
  minutes: 4
  paths: [molecule, roles/mongodb, roles/lab, "plugins/*/_mongodb", "plugins/*/_lab"]
tutorial:
  run: pytest tests/e2e/manual/test_tutorial.py
  lane: beside
  minutes: 9
  paths: [docs/tutorial.md, examples/tutorial, cli, roles/init, roles/host, roles/docker, "plugins/*/_project",
          programs/builds]
six-stores:
  run: tools/check-servers tests/integration/roles/backup/test_stores_together.py
  lane: beside
  minutes: 12
  paths: [programs/backup, programs/backup_base, programs/minio, programs/mongodb, programs/neo4j, programs/postgresql,
          programs/redis, programs/volumes]
frozen:
  run: tools/check-servers -n 2 tests/frozen
  lane: beside
  minutes: 12
  paths: [playbooks, plugins, programs, roles, tests/standins]

browser:
  # Chromium aborts its requests whenever a container's network interface appears, so nothing runs beside it.
  run: >-
    tools/check-servers -n 2 tests/integration/roles/monitoring/test_entry_page.py
    tests/integration/roles/monitoring/test_pages.py tests/integration/roles/monitoring/test_charts.py
  lane: alone
  minutes: 2
  paths: ["roles/prometheus*", "roles/log*", roles/tracestore, programs/watch, tests/standins]
owner:
  run: >-
    pytest tests/e2e/three_hosts/test_first_deployment.py tests/e2e/three_hosts/test_changes.py
    tests/e2e/three_hosts/test_renewal.py tests/e2e/three_hosts/test_databases.py
    tests/e2e/three_hosts/test_histories.py tests/e2e/three_hosts/test_awx_jobs.py
  lane: alone
  minutes: 83
  paths: [execution-environment.yml, meta, roles/awx, "plugins/*/_awx", inventories/prod, inventories/README.md,
          examples/pipeline, roles/api, roles/frontend, roles/worker, roles/scheduler, roles/applier, roles/minio,
          roles/mongodb, roles/neo4j, roles/rollout, "plugins/*/_minio", "plugins/*/_neo4j", molecule, roles/tls,
          "plugins/*/_pki"]
kubernetes:
  # It starts from the snapshot that `owner` has saved after the first deployment.
  run: pytest tests/e2e/three_hosts/test_kubernetes.py
  lane: alone
  minutes: 20
  paths: [inventories/kubernetes.yml, roles/api, roles/worker, roles/app_kubernetes, "plugins/*/_kubernetes"]

# The rare parts.

move:
  run: pytest tests/e2e/one_host/test_move.py
  lane: one-host
  minutes: 20
  rare: true
  paths: [roles/move, programs/move, cli/corrente/commands/move.py, cli/corrente/new_servers.py,
          docs/guides/add-or-remove-a-host.md]
upkeep:
  run: >-
    pytest tests/e2e/one_host/test_health.py tests/e2e/one_host/test_repairs.py tests/e2e/one_host/test_security.py
    tests/e2e/one_host/test_disk.py tests/e2e/one_host/test_unattended.py
  lane: one-host
  minutes: 17
  rare: true
  paths: [docs/runbooks, "programs/copies/drill*", roles/tls, "plugins/*/_pki", "plugins/*/_secrets"]
recipes:
  run: >-
    pytest tests/e2e/one_host/test_recipes.py tests/e2e/one_host/test_updates.py
    tests/e2e/one_host/test_imported_projects.py tests/e2e/one_host/test_postgresql_upgrade.py
  lane: one-host
  minutes: 28
  rare: true
  paths: [examples, cli/corrente/compose, tests/e2e/apps/compose, "plugins/*/_updates", docs/guides/update-images.md]

upgrade:
  run: pytest tests/e2e/upgrade/test_last_release.py
  lane: beside
  minutes: 14
  rare: true
  paths: ["roles/*/templates", programs/backup_base, "plugins/*/_release", "plugins/*/_state"]
killed:
  run: pytest tests/e2e/manual/test_killed_first_deployment.py
  lane: beside
  minutes: 6
  rare: true
  paths: ["plugins/*/_host/packages.py", playbooks/internal/tasks/packages.yml]
sanity:
  run: tools/check-sanity
  lane: beside
  minutes: 5
  rare: true
matrix:
  run: tools/check-matrix --quick 3.15
  lane: beside
  minutes: 14
  rare: true
  paths: [requirements.txt, plugins/plugin_utils/_base/ansible_internals.py]
integration-rare:
  run: pytest -n 2 --dist=loadfile -m "rare and not servers" tests/integration
  lane: beside
  minutes: 10
  rare: true
servers-rare:
  run: tools/check-servers -n 2 -m "rare and servers" tests/integration
  lane: beside
  minutes: 52
  disk_gib: 40
  rare: true
scenario:
  run: tools/check-molecule --rotating
  lane: beside
  minutes: 3
  rare: true
  paths: [molecule]

shipped:
  run: pytest tests/e2e/shipped
  lane: alone
  minutes: 19
  rare: true
  paths: [inventories/prod, inventories/README.md, docs/guides/domains.md, tools/install.sh, images,
          "examples/pipeline/source/*/Dockerfile"]
growth:
  run: pytest tests/e2e/one_host/test_growth.py
  lane: alone
  minutes: 16
  rare: true
  paths: [roles/postgresql, roles/redis, "plugins/*/_postgresql", "plugins/*/_redis",
          docs/guides/add-or-remove-a-host.md]
own-application:
  run: >-
    pytest tests/e2e/three_hosts/test_upgrade.py tests/e2e/three_hosts/test_extra_tier.py
    tests/e2e/three_hosts/test_own_tracker.py
  lane: alone
  minutes: 53
  rare: true
  paths: [docs/reference/presets.md, tests/e2e/apps/images/own]
cluster:
  run: pytest tests/e2e/kubernetes
  lane: alone
  minutes: 34
  rare: true
  paths: [roles/app_kubernetes, "plugins/*/_kubernetes"]
