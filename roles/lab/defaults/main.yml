---
# SPDX-License-Identifier: GPL-3.0-or-later
lab_state: present
lab_name: novacorrente-lab
lab_root: "{{ playbook_dir | realpath | dirname }}"
lab_inventory: "{{ lab_root }}/inventories/lab"
lab_engine: "{{ lookup('ansible.builtin.env', 'DOCKER_HOST') or __lab_engine_default }}"
lab_image: novacorrente-lab/host:latest
lab_subnet: 198.18.0.0/24
lab_bridge: nc-lab
lab_hosts:
  edge1: 11
  edge2: 12
  app1: 21
  app2: 22
  data1: 31
  data2: 32
  data3: 33
  data4: 34
  ops1: 41
lab_add_only: false
lab_user: operator
lab_boot_timeout: 120
lab_secrets: "{{ query('novacorrente.platform._secret_names') }}"
lab_secret_length: 40
lab_secure_logging: true
