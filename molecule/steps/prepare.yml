---
# A role's own playbook needs the vault and the lock file, which only site.yml makes by itself.
- name: Create the secrets
  import_playbook: ../../playbooks/secrets.yml

- name: Lock the images
  import_playbook: ../../playbooks/images.yml
