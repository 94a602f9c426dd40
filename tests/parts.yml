---
# SPDX-License-Identifier: GPL-3.0-or-later
# The parts of `make test-all`, in their order. Each is a Bash command, and is stopped after 30 minutes.

# What CI runs, and the tests without hosts.
test: make test
images: tools/images.py
integration: make integration
example: make apps
servers-example: make servers ONLY=apps
servers-plugins: make servers ONLY=tests/integration/plugins
servers-cli: make servers ONLY="tests/integration $(echo --ignore=tests/integration/{plugins,roles})"
servers-edge: make servers ONLY=tests/integration/roles/edge
servers-monitoring: make servers ONLY=tests/integration/roles/monitoring
servers-backup: >-
  make servers ONLY="tests/integration/roles/backup
  $(echo --ignore=tests/integration/roles/backup/test_{restores_on_servers,retention_restic,volumes_servers}.py)"
servers-restores: make servers ONLY="tests/integration/roles/backup/test_restores_on_servers.py -k 'not Neo4j'"
servers-restores-neo4j: make servers ONLY="tests/integration/roles/backup/test_restores_on_servers.py -k Neo4j"
servers-volumes: make servers ONLY="$(echo tests/integration/roles/backup/test_{retention_restic,volumes_servers}.py)"
servers-postgresql: >-
  make servers ONLY="tests/integration/roles/postgresql
  $(echo --ignore=tests/integration/roles/postgresql/test_{backups,backups_of_a_cluster,large_database}.py)
  $(echo --ignore=tests/integration/roles/postgresql/test_{other_images,upgrade_faults}.py)"
servers-postgresql-large: make servers ONLY=tests/integration/roles/postgresql/test_large_database.py
servers-postgresql-backups: make servers ONLY=tests/integration/roles/postgresql/test_backups.py
servers-postgresql-cluster-backups: make servers ONLY=tests/integration/roles/postgresql/test_backups_of_a_cluster.py
servers-postgresql-versions: >-
  make servers ONLY="$(echo tests/integration/roles/postgresql/test_{other_images,upgrade_faults}.py)"
servers-roles: >-
  make servers ONLY="tests/integration/roles
  $(echo --ignore=tests/integration/roles/{backup,edge,monitoring,postgresql})"
properties: pytest -q -n 2 -m "hypothesis and not servers" --hypothesis-profile=search tests/unit tests/integration
versions: tools/check-matrix
sanity: tools/check-sanity

# On the demo. The backups come last, since they replace its hosts, and with them its snapshot.
demo: make demo && pytest tests/e2e/demo
operations: pytest tests/e2e/operations/test_{second_run,ssh_tunnel,status,survey_answers}.py
maintenance: pytest tests/e2e/hosts/test_maintenance.py
hosts: pytest tests/e2e/{hosts/test_membership.py,apps/test_with_a_database.py}
example-rollouts: pytest tests/e2e/rollout/test_example.py
example-faults: pytest tests/e2e/failures/test_lost_databases.py
stores: pytest tests/e2e/stores/test_{redis_failover,outbox}.py
monitoring: pytest tests/e2e/monitoring --ignore=tests/e2e/monitoring/test_paging.py
paging: pytest tests/e2e/monitoring/test_paging.py
security: pytest tests/e2e/security/test_{firewall,secret_leaks}.py -k "not process_list"
verbose-run: pytest tests/e2e/security/test_secret_leaks.py -k "process_list and not every_tier"
verbose-run-all-tiers: pytest tests/e2e/security/test_secret_leaks.py -k "process_list and every_tier"
image-gate: pytest tests/e2e/security/test_image_gate.py
waf: pytest tests/e2e/security/test_waf.py
certificates: pytest tests/e2e/security/test_ca_rotation.py -k "not three_phases"
# Each of its three phases is a rollout. On two cores it needs `PARTS="--minutes=60 ca-rotation"`.
ca-rotation: pytest tests/e2e/security/test_ca_rotation.py -k three_phases
manual: pytest tests/e2e/manual/test_training.py
lab-guide: pytest tests/e2e/manual/test_quick_start.py
backups: pytest tests/e2e/backup/test_backups.py

# On the bare platform.
rollouts: pytest tests/e2e/rollout/test_rollouts.py -k "not every_tier"
rollouts-every-tier: pytest tests/e2e/rollout/test_rollouts.py -k every_tier
faults: pytest tests/e2e/failures/test_rollouts_under_faults.py
killed: pytest tests/e2e/killed
interrupted: pytest tests/e2e/interrupted -k "not a_run_after_each"
interrupted-each: pytest tests/e2e/interrupted -k a_run_after_each
releases: pytest tests/e2e/releases

# On hosts of their own.
old-logins: pytest tests/e2e/presets -k "not (neo4j or graph or contract or passwords)"
old-logins-data: pytest tests/e2e/presets -k "neo4j or graph or contract"
old-logins-passwords: pytest tests/e2e/presets -k passwords
owner: pytest tests/e2e/owner
one-host: pytest tests/e2e/rollout/test_one_host.py
drivers: pytest tests/e2e/rollout/test_drivers.py -k one_host
drivers-three-hosts: pytest tests/e2e/rollout/test_drivers.py -k three_hosts
move: pytest tests/e2e/second_year/test_move.py
team: pytest tests/e2e/second_year/test_team.py
s3: pytest tests/e2e/second_year/test_s3.py
disk-and-loss: pytest tests/e2e/second_year/test_disk_and_loss.py
small-host: pytest tests/e2e/hosts/test_small_host.py
debian12: pytest tests/e2e/hosts/test_debian12.py
takeover: pytest tests/e2e/hosts/test_{takeover,old_engine}.py
alerts: pytest tests/e2e/hosts/test_alerts_of_one_host.py
light-idle: pytest tests/e2e/hosts/test_light_idle.py
programs: pytest tests/e2e/apps/test_unchanged_programs.py
behaviour: pytest tests/e2e/apps/test_behaviour.py
data-services: pytest tests/e2e/apps/test_data_services.py -k "not rolling_restart"
data-services-restarts: pytest tests/e2e/apps/test_data_services.py -k rolling_restart
recipes: pytest tests/e2e/apps/test_recipes.py
owners-file: pytest tests/e2e/compose/test_owners_file.py
wordpress: pytest tests/e2e/compose/test_wordpress.py
stateful-services: pytest tests/e2e/compose/test_services.py
volumes: pytest tests/e2e/backup/test_volumes.py
migrations: pytest tests/e2e/data/test_migrations.py
changed-settings: pytest tests/e2e/data/test_changed_settings.py
restores: pytest tests/e2e/data/test_restores.py
rollback-with-data: pytest tests/e2e/data/test_rollback_with_data.py
cli: pytest tests/e2e/cli/test_{commands,edge,import,reading}.py
cli-db: pytest tests/e2e/cli/test_db.py
cli-releases: pytest tests/e2e/cli/test_releases.py
copies: pytest tests/e2e/copies/test_migrations.py
previews: pytest tests/e2e/copies/test_{previews,required}.py
wrong-content: pytest tests/e2e/copies/test_wrong_content.py
updates: pytest tests/e2e/updates
load-balancer: pytest tests/e2e/edge/test_load_balancer.py
second-edge: pytest tests/e2e/edge/test_second_host.py
behind-proxy: pytest tests/e2e/edge/test_behind_proxy.py
standard-profile: pytest tests/e2e/edge/test_standard_profile.py
install: pytest tests/e2e/install/test_first_deployment.py
laptop: pytest tests/e2e/install/test_laptop.py
restricted-hosts: pytest tests/e2e/install/{test_rented_server.py,test_restricted_hosts.py}
awx: pytest tests/e2e/install/test_awx_jobs.py -k "a_template_runs"
awx-releases: pytest tests/e2e/install/test_awx_jobs.py -k "a_release_is or the_workflow or rotated"
awx-restores: pytest tests/e2e/install/test_awx_jobs.py -k "is_restored"
awx-others: >-
  pytest tests/e2e/install/test_awx_jobs.py
  -k "not (a_template_runs or a_release_is or the_workflow or rotated or is_restored)"
workflows: pytest tests/e2e/install/test_workflow_steps.py
managed-services: pytest tests/e2e/install/test_managed_services.py
secrets: pytest tests/e2e/install/test_secret_rotation.py
hardening: pytest tests/e2e/security/test_hardening_and_people.py
renewal: pytest tests/e2e/security/test_renewal.py -k "not two_edge"
renewal-two-edges: pytest tests/e2e/security/test_renewal.py -k two_edge
tutorial: pytest tests/e2e/manual/test_tutorial.py
runbooks: pytest tests/e2e/manual/test_runbooks.py
last-resorts: pytest tests/e2e/manual/test_last_resorts.py
postgresql: pytest tests/e2e/postgresql/test_postgresql.py
postgis: pytest tests/e2e/postgresql/test_postgis.py
postgresql-availability: pytest tests/e2e/postgresql/test_availability.py
postgresql-upgrade: pytest tests/e2e/postgresql/test_major_upgrade.py -k "not three"
postgresql-upgrade-three-hosts: pytest tests/e2e/postgresql/test_major_upgrade.py -k three
kubernetes: pytest tests/e2e/kubernetes/test_{deploy,objects,verbs}.py
kubernetes-access: pytest tests/e2e/kubernetes/test_{access,gateway,situations,scaling}.py
kubernetes-services: pytest tests/e2e/kubernetes/test_{services,example}.py
upgrade-monitoring: pytest tests/e2e/upgrade/test_monitoring_history.py
upgrade-owner-roles: pytest tests/e2e/upgrade/test_owners_system.py -k roles
upgrade-owner-entries: pytest tests/e2e/upgrade/test_owners_system.py -k entries
upgrade-project: pytest tests/e2e/upgrade/test_released_project.py

# Molecule, on hosts of its own. `make test` has the scenario mongodb.
molecule: make molecule S="default host docker tls"
molecule-stores: make molecule S="minio neo4j backup"
molecule-apps: make molecule S="frontend api"

# On nine hosts.
lost-nodes: pytest tests/e2e/stores/test_minio_nodes.py
replica-set: pytest tests/e2e/stores/test_replica_set.py
topology: pytest tests/e2e/topology
extra-tier: pytest tests/e2e/tiers
bad-input: pytest tests/e2e/operations/test_bad_input.py
upgrade-b96ef1f: pytest tests/e2e/upgrade/test_upgrade.py -k b96ef1f
upgrade-4380a3c6: pytest tests/e2e/upgrade/test_upgrade.py -k 4380a3c6
