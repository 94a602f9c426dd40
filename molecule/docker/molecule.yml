---
# The engine of one host, and the registry that it pulls from.
ansible:
  playbooks:
    converge: converge.yml
