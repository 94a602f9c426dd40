---
# SPDX-License-Identifier: GPL-3.0-or-later
# Records the digests of the platform's images in `group_vars/all/images.lock.yml`, and builds those that have no official image.
# It also builds each application that has `build`, if its files have changed. It runs on the controller only.
#   ansible-playbook playbooks/images.yml -i inventories/prod
#   ansible-playbook playbooks/images.yml -i inventories/prod -e images_update=all
# Run it after you add a tier or change `registry_sources`. Then commit the lock file and run `site.yml`.
#
# Options:
# - `images_update`: the images to resolve or build again, separated by commas, or `all`. Default: only those that are new or have another source.
# - `deploy_app`: build no other application for its changed files.
- name: Lock the images
  hosts: "{{ lookup('novacorrente.platform.hosts', 'all') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Resolve and build the images
      ansible.builtin.include_role: {name: novacorrente.platform.registry, tasks_from: lock.yml, rolespec_validate: false}
      run_once: true
