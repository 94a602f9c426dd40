---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gives a host Docker before the first deployment, which needs the images that the host will build.
- name: Validate all but the images
  vars: {__validate_before_images: true}
  block:
    - name: Check the inventory
      novacorrente.platform._validate: {online: false, fail: false}
      register: validate_checked

    - name: Ask the host
      novacorrente.platform._preflight: {from_inventory: true, drift: false}
      become: true
      register: validate_asked

    - name: Report what was found
      novacorrente.platform._validate:
        checked: "{{ validate_checked }}"
        preflight: "{{ {inventory_hostname: validate_asked} }}"

- name: Install Docker
  become: true
  block:
    - name: Gather the facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution]

    - name: Add the sources of its packages
      ansible.builtin.import_role: {name: novacorrente.platform.host, tasks_from: borrow.yml}
      when: __host_borrows

    - name: Install and configure the engine
      ansible.builtin.include_role: {name: novacorrente.platform.docker, rolespec_validate: false}

    # Compilers need signals too.
    - name: Try signals in a container
      novacorrente.platform._container_test:
        accepted: "{{ platform_accept_risks | default([], true) }}"
