---
# Each variable is documented in meta/argument_specs.yml.
backup_directory: "{{ platform_root }}/backup"
backup_programs_image: "{{ platform_images.restic | default('') }}"
backup_extra_repositories: []
backup_s3_access_key: ""
backup_s3_secret_key: ""
backup_s3_region: ""
backup_s3_prune: false
backup_buckets: "{{ __backup_minio_buckets | map(attribute='name') | reject('in', ['probe', 'ledger']) | list }}"
backup_max_pause: 2
backup_neo4j_max_pause: 5
backup_schedules: {}
backup_prune_schedule: "*-*-* 03:30"
backup_drill_schedule: "*-*-01 05:00"
backup_example_image: "{{ platform_images.api if __platform_example_api else '' }}"
backup_keep: {}
backup_memory_max: "{{ __platform_catalog.backup.limits.backup_memory_max | default('1G') }}"
backup_max_age: 86400
backup_escrow_recipient: ""
backup_paused: false
