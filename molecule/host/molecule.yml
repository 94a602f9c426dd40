---
# The operating system of one host.
ansible:
  playbooks:
    converge: ../../playbooks/host.yml
