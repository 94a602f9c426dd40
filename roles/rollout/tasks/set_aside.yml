---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: aside_tier. The releases go last, so that an interrupted run finds the member again.
- name: Stop the member
  ansible.builtin.include_tasks: stop.yml
  vars: {stop_members: ["{{ aside_tier }}"]}

- name: Ask the tier where its data are stored
  ansible.builtin.include_role: {name: "{{ __platform_catalog[aside_tier].role }}", tasks_from: directories.yml, rolespec_validate: false}
  when: "'directories' in __platform_catalog[aside_tier].hooks"

- name: Move the data into .lost
  ansible.builtin.command:
    argv: [/bin/sh, -c, "{{ __aside_script }}", move, "{{ item }}", "{{ rollout.run }}"]
    expand_argument_vars: false
  loop: "{{ lookup('ansible.builtin.vars', '__' ~ aside_tier ~ '_directories', default=[platform_root ~ '/' ~ aside_tier ~ '/data']) }}"
  changed_when: true
  vars:
    __aside_script: >-
      [ -d "$1" ] || exit 0; cd "$1" && mkdir -p ".lost/$2" &&
      find . -mindepth 1 -maxdepth 1 -not -name .lost -not -name lost+found -exec mv -t ".lost/$2" {} + && sync --file-system .

- name: Remove the containers and the releases
  novacorrente.platform.release: {state: removed, tier: "{{ aside_tier }}", root: "{{ platform_root }}"}
