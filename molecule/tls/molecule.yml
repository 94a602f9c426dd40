---
# The CA, and the certificates of one host.
ansible:
  playbooks:
    converge: ../../playbooks/tls.yml
