---
# SPDX-License-Identifier: GPL-3.0-or-later
# Records the digests of the platform's images in `group_vars/all/images.lock.yml`, and builds those that have no official image.
# It also builds each application that has `build`, if its files have changed.
# The same holds for each dictionary in `registry_sources`.
# A host builds them if the controller cannot (`registry_build_on`), and gets Docker if it has none.
#   ansible-playbook playbooks/images.yml -i inventories/prod
#   ansible-playbook playbooks/images.yml -i inventories/prod -e images_update=all
# Run it after you add a tier or change `registry_sources`. Then commit the lock file and run `site.yml`.
# With `platform_make_missing`, `site.yml` does this itself.
#
# Options:
# - `images_update`: the images to resolve or build again, separated by commas, or `all`. Default: only those that are new or have another source.
#   Such a build pulls its base images again, and uses no cache.
# - `deploy_app`: build only this application, even if the files of others have changed.
- name: Lock the images
  hosts: "{{ lookup('novacorrente.platform._hosts', 'none') }},{{ __images_hosts | default('all') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    # `corrente` names the host, and then builds by itself.
    __images_unprepared: >-
      {{ __images_docker_host
         | default(hostvars[ansible_play_hosts_all[0]].__registry_lock.needs_docker | default('')) }}
  tasks:
    - name: Resolve and build the images
      ansible.builtin.include_role: &lock
        {name: novacorrente.platform.registry, tasks_from: lock.yml, rolespec_validate: false}
      vars: {__registry_may_wait: true}
      run_once: true
      when: __images_docker_host is not defined

    - name: Prepare the host that builds
      ansible.builtin.include_tasks: internal/tasks/build_host.yml
      when: inventory_hostname == __images_unprepared

    - name: Build the images on that host
      ansible.builtin.include_role: *lock
      run_once: true
      when: __images_unprepared | length > 0 and __images_docker_host is not defined
