---
# SPDX-License-Identifier: GPL-3.0-or-later
__frontend_entry:
  image: "{{ frontend_image }}"
  hosts: frontend
  port: 8080
  health: /
  routes: [/]
  memory_mib: "{{ frontend_memory_mib }}"
  cpus: "{{ frontend_cpus }}"
