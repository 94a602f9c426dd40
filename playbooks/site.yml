---
# Converge the whole platform. Safe to run at any time: what is as it should be is left alone.
- name: Validate the inventory and the hosts
  import_playbook: validate.yml

- name: Check new images
  import_playbook: internal/image_gate.yml

- name: Announce the applications that will be removed from clusters
  import_playbook: internal/cluster_leftovers.yml

- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_no_tier: "this playbook is about all tiers, and rolling_update.yml updates one"}

- name: Issue certificates
  import_playbook: tls.yml

- name: Let the hosts renew their certificates
  import_playbook: internal/certificate_renewal.yml

- name: Find what is unchanged
  import_playbook: internal/fast_path.yml

- name: Prepare the hosts
  import_playbook: host.yml

- name: Prepare the container engine
  import_playbook: docker.yml

- name: Provide the image registry
  import_playbook: registry.yml
  vars: {service_told_later: true}

- name: Provide the measurements
  import_playbook: prometheus.yml
  vars: {service_told_later: true}

- name: Announce the applications that will be removed
  import_playbook: internal/leftovers.yml

- name: Prepare all members and plan the rollout
  import_playbook: internal/prepare.yml
  vars: {prepare_skips: "{{ fast_path }}"}

- name: Roll the tiers
  import_playbook: internal/roll.yml

- name: Order the public certificates
  import_playbook: internal/public_certificates.yml

- name: Remove the applications that the inventory no longer has
  import_playbook: internal/remove_apps.yml

- name: Provide the backups
  import_playbook: backup_host.yml
  vars: {service_told_later: true}

- name: Report and release the lock
  import_playbook: internal/close.yml

- name: Record what the run has converged
  import_playbook: internal/record.yml
