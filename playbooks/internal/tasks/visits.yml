---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read which pages visitors use
  novacorrente.platform._app_copy: {do: visits, apps: "{{ visited_apps }}"}
  become: true
  register: copy_visits
  when: not ansible_check_mode
