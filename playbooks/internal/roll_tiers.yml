---
# SPDX-License-Identifier: GPL-3.0-or-later
# Rolls all tiers that are in the plan, one after the other. The others are passed over. Where one fails, all go back.
- name: Roll MinIO
  import_playbook: roll.yml
  vars:
    tier: minio

- name: Roll Redis
  import_playbook: roll.yml
  vars:
    tier: redis

- name: Roll MongoDB
  import_playbook: roll.yml
  vars:
    tier: mongodb

- name: Roll Neo4j
  import_playbook: roll.yml
  vars:
    tier: neo4j

- name: Roll the edge
  import_playbook: roll.yml
  vars:
    tier: edge

- name: Roll the API
  import_playbook: roll.yml
  vars:
    tier: api

- name: Roll the workers
  import_playbook: roll.yml
  vars:
    tier: worker

- name: Roll the scheduler
  import_playbook: roll.yml
  vars:
    tier: scheduler

- name: Take the scheduler back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: scheduler

- name: Take the workers back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: worker

- name: Take the API back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: api

- name: Take the edge back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: edge

- name: Take Neo4j back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: neo4j

- name: Take MongoDB back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: mongodb

- name: Take Redis back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: redis

- name: Take MinIO back where anything failed
  import_playbook: take_back.yml
  vars:
    tier: minio
