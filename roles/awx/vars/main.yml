---
# The questions of the surveys, by variable. A question is text unless it has `choices`, or `min` and `max`.
# Each variable is listed in plugin_utils/_base/playbook_options.py, which says what a blank answer means.
__awx_questions:
  alert_test_only: {title: Destination, help: The name of one channel or person. Blank for all.}
  tier: {title: Tier, help: A tier or an application of the inventory., required: true}
  platform_restart: {title: Restart, help: A tier or application to restart even if nothing changed. Blank for none.}
  rollout_policy:
    title: Gate policy
    help: no_worse tolerates findings that were there before. forced needs a reason.
    choices: [strict, no_worse, forced]
    default: strict
  rollout_forced_because: {title: Reason for forcing, help: Needed with the policy forced. It goes into the journal.}
  deploy_overwrite:
    title: Replace a newer deployment
    help: With true, this commit is deployed although it lacks what was deployed last.
    choices: &boolean ["true", "false"]
    default: "false"
  recovery_point_skip:
    title: Without a recovery point
    help: With true, a release is migrated even if no recovery point can be made. The migration cannot be undone.
    choices: *boolean
    default: "false"
  remove_apps: {title: Remove, help: "Applications that this commit removes, separated by commas. Blank for none."}
  rollback_to: {title: Release, help: "A release that is kept, or its image's tag. Blank for the last known good one."}
  rollback_app: {title: Application, help: The application to roll back with its data., required: true}
  rollback_point: {title: Recovery point, help: The name of the run that made it. Blank for that of the last rollout.}
  move_from: {title: Old server, help: "Its address for SSH, as host or host:port.", required: true}
  rollback_failed_only:
    title: Only after a failed rollout
    help: With true, nothing is rolled back unless a member runs a release that has not passed its final gate.
    choices: *boolean
    default: "false"
  validate_online: {title: Ask the hosts, help: "With false, only the inventory is checked.", choices: *boolean, default: "true"}
  repair_lock: {title: Run, help: The name of the run whose lock is released. That run stops at its next step., required: true}
  maintenance_hosts: {title: Hosts, help: A pattern of hosts. Blank for all.}
  maintenance_packages: {title: Packages, help: Which packages are upgraded., choices: [none, docker, all], default: none}
  maintenance_reboot: {title: Reboot, help: Whether the hosts are rebooted., choices: [if_needed, "true", "false"], default: if_needed}
  ca_rotation_pause:
    title: Pause after phase 1
    help: Gives you time to hand both CA certificates to clients outside the platform.
    choices: *boolean
    default: "false"
  gate_phase: {title: Phase, help: before and after need a member., choices: [preflight, before, after, final], default: preflight}
  gate_target: {title: Member, help: The host that the question is about. Blank for the whole cluster.}
  gate_from: {title: Ask from, help: The host that asks. Blank for another member.}
  gate_wait: {title: Wait, help: "With false, the gate checks once.", choices: *boolean, default: "true"}
  gate_healthy_deadline: {title: Timeout, help: Seconds to wait for a healthy cluster., default: 300, min: 1, max: 86400}
  restore_tier: {title: Tiers, help: "Tiers to restore, separated by commas.", required: true}
  restore_app: {title: Application, help: All its stores return to the same time. Blank if you name tiers.}
  restore_point: {title: Undo, help: "The name that a restore has printed, in place of a time."}
  restore_to: {title: Point in time, help: "A time in UTC such as 2026-12-17T14:30:00Z, or newest.", required: true}
  restore_only: {title: Only, help: "Collections (database.collection), one bucket, or a pattern of keys. Blank for everything."}
  restore_safety_copy: {title: Safety copy, help: Whether the data are backed up before they are replaced., choices: *boolean, default: "true"}
  restore_hours: {title: Hours, help: How long the restored servers stay., default: 8, min: 1, max: 720}
  restore_end: {title: Remove, help: "With true, the restored servers are removed now.", choices: *boolean, default: "false"}
  restore_confirm: &confirm {title: Confirmation, help: This cannot be undone. Type the inventory's platform_name., required: true}
  contract_confirm: *confirm
  db_import_app: {title: Application, help: The application whose database is replaced., required: true}
  db_import_service: {title: Service, help: postgresql or mongodb. Blank if the application uses only one.}
  db_import_host: {title: Host, help: The member of the database that has the dump. Blank for the first by name.}
  db_import_file: {title: Dump, help: The absolute path of the dump on that host., required: true}
  db_import_from: {title: Database in the dump, help: Only for an archive of MongoDB that has several.}
  db_import_confirm: {title: Confirmation, help: This replaces live data. Type the inventory's platform_name., required: true}
  stop_confirm: {title: Confirmation, help: This is an outage. Type the inventory's platform_name., required: true}
  remove_host: {title: Host, help: A host that is in the inventory and in none of its groups., required: true}
  mongodb_finalize_confirm: *confirm
  mongodb_finalize_burn_in: {title: Burn-in, help: Seconds that the new version must have been in use., default: 604800, min: 0, max: 31536000}
  postgresql_upgrade_to: {title: Version, help: "The new major version, such as 18.", required: true}
  postgresql_upgrade_timeout: {title: Timeout, help: Seconds after which the conversion is rolled back., default: 25, min: 1, max: 86400}
  postgresql_upgrade_confirm: {title: Confirmation, help: Type the inventory's platform_name. Blank for a dry run.}
  neo4j_rebuild_member: {title: Member, help: The host whose graph is emptied and rebuilt., required: true}
  neo4j_rebuild_from: {title: Copy from, help: The host that gives a dump. Blank to replay the whole outbox.}
  neo4j_rebuild_outage: {title: Accept an outage, help: Whether reads of the graph may fail during the dump., choices: *boolean, default: "false"}
  scan_only_with_gate:
    title: Only with the image gate
    help: With true, nothing is scanned unless the inventory sets image_scan_gate.
    choices: *boolean
    default: "false"
  test_release_app: {title: Application, help: The application whose release is tested., required: true}
  test_release_image: {title: New image, help: Blank for the inventory's.}
  test_release_from: {title: Old image, help: Blank for the release that runs.}
  preview_action: {title: Action, help: up replaces a preview of that name., choices: [list, up, down], default: list}
  preview_name: {title: Name, help: "Up to 32 small letters, digits and hyphens. Blank only for list."}
  preview_app: {title: Application, help: Blank if only one has copies.mask.}
  preview_image: {title: Image, help: Blank for the inventory's.}
  preview_hours: {title: Hours, help: The time until it expires. Blank for platform_preview_hours., min: 1, max: 720}
  run_tables: {title: Tables, help: 'A JSON list such as ["weather"]. Blank for all.'}
  run_timeout: {title: Timeout, help: Seconds to wait for the end of the run., default: 300, min: 1, max: 86400}

# The job templates. `playbook` is the template's name unless given. `changes` overrides parts of its questions. With `check` a dry run is offered at launch.
# `for` is the lowest role of platform_people that may launch it; by default only admins may.
# AWX filters its list by `label`.
__awx_templates:
  site:
    label: daily
    for: deployer
    description: Deploy the whole platform.
    survey: [platform_restart, rollout_policy, rollout_forced_because, deploy_overwrite, recovery_point_skip,
             remove_apps]
    check: true
  rolling_update:
    label: releases
    for: deployer
    description: Validate, then roll out one tier.
    survey: [tier, platform_restart, rollout_policy, rollout_forced_because, deploy_overwrite, recovery_point_skip]
    check: true
  tier:
    label: releases
    for: deployer
    description: Roll out one tier without validation.
    survey: [tier, platform_restart, rollout_policy, rollout_forced_because, deploy_overwrite]
    check: true
  rollback:
    label: daily
    for: deployer
    description: Roll back to the last known good release set that differs from what runs.
    survey: [tier, rollback_to, rollback_failed_only, rollout_policy, rollout_forced_because]
    changes: {tier: {help: The tier or application to roll back. Blank for the whole platform., required: false}}
  maintenance:
    label: hosts
    description: Upgrade packages and reboot, one host at a time.
    survey: [maintenance_hosts, maintenance_packages, maintenance_reboot, rollout_policy, rollout_forced_because]
    check: true
  validate: {label: checks, for: viewer, description: Check the inventory and the hosts., survey: [validate_online]}
  # plan.yml refuses an empty tier, and only admins may break a lock. So each has a template with and one without the question.
  plan: {label: daily, for: viewer, description: Show what a rollout would do.}
  plan_tier:
    label: releases
    for: viewer
    description: Show what a rollout of one tier would do.
    playbook: plan
    survey: [tier]
  repair: {label: repairs, for: deployer, description: Undo what a dead rollout left open.}
  repair_lock:
    label: repairs
    description: Release the lock of a run that seems to be alive, and undo what it left open.
    playbook: repair
    survey: [repair_lock]
  clean: {label: hosts, for: deployer, description: Remove the images that no release needs.}
  grow: {label: hosts, description: Take a one-host platform to the hosts that the inventory now has., check: true}
  move:
    label: hosts
    description: Move a one-host platform to the server that the inventory names.
    survey: [move_from]
  move_cancel: {label: hosts, description: Give up a move before its switch., survey: [move_from]}
  move_finish: {label: hosts, description: End the forwarding after a move., survey: [move_from]}
  drift: {label: checks, for: viewer, description: Fail if a member does not run what the inventory asks for.}
  update: {label: releases, for: deployer, description: Test and roll out one newer image., check: true}
  scan_images:
    label: checks
    description: Check the running images for known vulnerabilities.
    survey: [scan_only_with_gate]
  alert_test:
    label: checks
    for: deployer
    description: Send a test alert through each channel.
    survey: [alert_test_only]
  audit: {label: checks, description: Audit the hosts and write a report.}
  waf_exclusions: {label: checks, description: Propose exclusions from the log of the web application firewall.}
  status: {label: daily, for: viewer, description: Report the health of the platform.}
  gate:
    label: checks
    for: viewer
    description: Ask the gate of one tier.
    survey: [tier, gate_phase, gate_target, gate_from, gate_wait, gate_healthy_deadline]
  certificates:
    label: hosts
    description: Renew the certificates that are due.
    survey: [rollout_policy, rollout_forced_because]
  ca_rotation: {label: hosts, description: Replace the private CA., survey: [ca_rotation_pause]}
  backup:
    label: data
    for: deployer
    description: Back up now.
    survey: [tier]
    changes: {tier: {title: Tiers, help: "Tiers to back up, separated by commas. Blank for all.", required: false}}
  restore_drill:
    label: daily
    description: Verify the backups by a restore beside the platform.
    survey: [restore_to]
    changes:
      restore_to: {required: false, help: "A time in UTC such as 2026-12-17T14:30:00Z. Blank for the newest backups."}
  restore_beside:
    label: data
    description: Restore a backup into temporary servers on the backup host.
    survey: [restore_tier, restore_to, restore_hours, restore_end]
    changes:
      restore_tier: {required: false, help: "Tiers to restore, separated by commas. Blank only to remove the servers."}
      restore_to: {required: false, default: newest}
  # For admins, since any image that is named here reads data that is not masked yet.
  test_release:
    label: releases
    description: Test a release on a copy of the newest backup.
    survey: [test_release_app, test_release_image, test_release_from]
  preview:
    label: releases
    description: Start, remove or list previews on masked copies of the data.
    survey: [preview_action, preview_name, preview_app, preview_image, preview_hours]
  restore:
    label: daily
    description: Replace the platform's data by those of a backup.
    survey: [restore_app, restore_tier, restore_to, restore_point, restore_only, restore_safety_copy, restore_confirm]
    changes:
      restore_tier: {required: false, help: "Tiers to restore, separated by commas. Blank if you name an application."}
      restore_to: {required: false}
  rollback_with_data:
    label: data
    description: Return an application to its release and data from before the last migration.
    survey: [rollback_app, rollback_point, restore_confirm]
  db_import:
    label: data
    description: Replace an application's database by a dump that is on a host.
    survey: [db_import_app, db_import_service, db_import_host, db_import_file, db_import_from, db_import_confirm]
  # An empty restore_tier would override the playbook's own list of all tiers.
  disaster_recovery:
    label: repairs
    description: Rebuild the platform on empty hosts and restore all data.
    survey: [restore_to, restore_confirm]
    changes:
      restore_to: {required: false, default: newest}
  rebuild:
    label: repairs
    description: Build a cluster again from its backup, after the loss of its quorum.
    survey: [restore_tier, restore_to, restore_confirm]
    changes:
      restore_to: {required: false, default: newest}
  minio_grow: {label: hosts, description: Replace the single node of MinIO by a cluster., survey: [restore_confirm]}
  stop:
    label: repairs
    description: Stop all members of some tiers.
    survey: [tier, stop_confirm]
    changes: {tier: {title: Tiers, help: "Tiers or applications to stop, separated by commas, or all."}}
  remove_host: {label: hosts, description: Take a host out of the platform., survey: [remove_host]}
  contract:
    label: releases
    description: Remove the data that only older releases of the API need.
    survey: [contract_confirm]
  mongodb_finalize:
    label: data
    description: Finalize an upgrade of MongoDB.
    survey: [mongodb_finalize_burn_in, mongodb_finalize_confirm]
  postgresql_upgrade:
    label: data
    description: Upgrade PostgreSQL to another major version.
    survey: [postgresql_upgrade_to, postgresql_upgrade_timeout, postgresql_upgrade_confirm]
  neo4j_rebuild:
    label: repairs
    description: Rebuild a member of Neo4j.
    survey: [neo4j_rebuild_member, neo4j_rebuild_from, neo4j_rebuild_outage]
  run_pipeline:
    label: daily
    for: deployer
    description: Run the data pipeline now.
    survey: [run_tables, run_timeout]
  host: {label: steps, description: Prepare the hosts. A step of site., check: true}
  tls: {label: steps, description: Issue certificates of the private CA. A step of site., check: true}
  docker: {label: steps, description: Prepare the container engine. A step of site., check: true}
  registry: {label: steps, description: Set up the image registry. A step of site., check: true}
  prometheus: {label: steps, description: Set up the monitoring. A step of site., check: true}
  backup_host: {label: steps, description: Set up the backups. A step of site., check: true}

__awx_option_names: "{{ (lookup('ansible.builtin.file', role_path ~ '/meta/argument_specs.yml') | from_yaml).argument_specs.main.options | list }}"
__awx_settings: "{{ dict(__awx_option_names | zip(query('ansible.builtin.vars', *__awx_option_names)),
  remote_user=query('ansible.builtin.config', 'DEFAULT_REMOTE_USER') | first | default(none)) }}"
__awx_no_log: "{{ platform_secure_logging | default(true) | bool }}"
# In check mode an object that would be created has no ID, and AWX cannot be asked about the objects that refer to it.
__awx_incomplete: "{{ ansible_check_mode and query('ansible.builtin.vars', *query('ansible.builtin.varnames', '^__awx_made_'))
  | map(attribute='results', default=[]) | flatten | select('changed') | rejectattr('id', 'defined') | length > 0 }}"

# Each user's last name says which inventory lists that person, so that no other one deletes the user.
__awx_people_source: >-
  of the inventory {{ (ansible_inventory_sources | default([])
  | map('regex_replace', '/([^/]+[.](ya?ml|ini)|hosts)?$', '')
  | map('basename') | first | default('localhost'))[:100] }}
__awx_unlisted: "{{ __awx_users.json.results
  | rejectattr('username', 'in', __awx.users | map(attribute='name') | list) }}"
