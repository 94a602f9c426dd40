---
- name: Issue the registry's certificate
  import_playbook: ../../playbooks/tls.yml

- name: Install Docker
  import_playbook: ../../playbooks/docker.yml

- name: Provide the registry
  import_playbook: ../../playbooks/registry.yml
