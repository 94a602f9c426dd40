---
# The example application. To run your own, delete this file: docs/reference/presets.md#replace-the-example.
# All variables: the README of the roles api, frontend, worker and scheduler.
example_application: true
registry_sources:
  api: {context: examples/pipeline/source, dockerfile: api/Dockerfile}
  pipeline: {context: examples/pipeline/source, dockerfile: pipeline/Dockerfile}
  frontend: {context: examples/pipeline/source/frontend}

# Users beside admin, whose password is the secret api_admin_password. This asks for a password and prints its hash:
#   PYTHONPATH=examples/pipeline/source/api python3 -m app.passwords
# api_users:
#   maria: {password_hash: "...", roles: [reader]}

# Tables that may be read without a login, and further origins that browsers may call the API from.
# api_public_tables: [weather]
# api_cors_origins: ["https://{{ platform_domain }}", https://app.example.org]

# The tables, and the files that they are read from. Replace these three samples with your own.
sample_folder: "{{ inventory_dir }}/../../examples/pipeline"
worker_tables: "{{ (lookup('file', sample_folder ~ '/source/pipeline/sources.example.yml') | from_yaml).tables }}"
worker_source_files:
  - {path: sources/seattle-weather.csv, src: "{{ sample_folder }}/tables/seattle-weather.csv"}
  - {path: sources/iowa-electricity.csv, src: "{{ sample_folder }}/tables/iowa-electricity.csv"}
  - {path: sources/us-employment.csv, src: "{{ sample_folder }}/tables/us-employment.csv"}

# When the pipeline runs, in platform_time_zone.
scheduler_cron: "0 2 * * *"
