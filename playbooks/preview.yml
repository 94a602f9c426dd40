---
# SPDX-License-Identifier: GPL-3.0-or-later
# Starts, removes or lists previews. A preview runs an image at its own host name, behind a login, with a masked copy of the data.
#   ansible-playbook playbooks/preview.yml -i inventories/prod -e preview_action=up -e preview_name=pr-12 -e preview_image=registry.example.org/shop:pr-12
#   ansible-playbook playbooks/preview.yml -i inventories/prod -e preview_action=down -e preview_name=pr-12
#
# Options:
# - `preview_action`: `up`, `down` or `list`. Default: `list`. `up` replaces a preview of the same name, with its data.
# - `preview_name`: the first label of its host name. `up` and `down` need it.
# - `preview_app`: the application, if several have `copies.mask`.
# - `preview_image`: the image to run. Default: the inventory's.
# - `preview_images`: a dictionary with the images of the application and its frontends, by their names.
# - `preview_hours`: when it expires. Default: `platform_preview_hours`.
# - `preview_file`: a file on the controller that gets the list of previews as JSON.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Check the options
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse options that cannot work
      novacorrente.platform._app_copy: {do: check, of: preview}
      run_once: true

- name: Put new images into the registry
  import_playbook: internal/copy_images.yml
  vars: {copy_images_wanted: "{{ preview_action | default('list') == 'up' }}"}

- name: Manage previews
  hosts: backup[0]
  gather_facts: false
  become: true
  tasks:
    - name: Start, remove or list previews
      novacorrente.platform._app_copy: {do: preview}
      when: not ansible_check_mode
