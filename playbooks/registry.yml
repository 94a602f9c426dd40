---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up the image registry and pushes the images of `registry_images` that it lacks. It is part of `site.yml`.
#   ansible-playbook playbooks/registry.yml -i inventories/prod
- name: Provide the image registry
  import_playbook: internal/provide.yml
  vars: {service: registry}
