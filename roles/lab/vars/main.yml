---
# SPDX-License-Identifier: GPL-3.0-or-later
# The engine that tools/setup.sh started for the lab, where it did.
__lab_socket: /run/novacorrente-lab/docker.sock
__lab_engine_default: "unix://{{ __lab_socket if __lab_socket is ansible.builtin.exists else '/var/run/docker.sock' }}"
__lab_prefix: "{{ lab_subnet | regex_replace('\\.0/24$', '') }}"
__lab_private: "{{ lab_root }}/.lab"
__lab_escrow: "{{ __lab_private }}/escrow-key.txt"
__lab_known_hosts: "{{ lab_inventory ~ '/.known_hosts' if lab_add_only else __lab_private ~ '/known_hosts' }}"
__lab_vault: "{{ lab_inventory }}/group_vars/all/vault.yml"

# What belongs together: SSH key, vault password, vaulted secrets, and the hosts whose data these secrets open.
# The id is written last, so that a run that was interrupted before starts over.
__lab_identity:
  - "{{ __lab_private }}/ssh/id_ed25519"
  - "{{ __lab_private }}/ssh/id_ed25519.pub"
  - "{{ __lab_private }}/vault-password"
  - "{{ __lab_vault }}"
  - "{{ __lab_private }}/id"
__lab_identity_complete: "{{ __lab_identity | reject('ansible.builtin.exists') | length == 0 }}"
