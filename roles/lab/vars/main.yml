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

# How a systemd container is run. A host's specification is the hash of all this: a host of another one is made anew.
__lab_cgroups:
  "1":
    - --cgroupns=host
    - --volume=/sys/fs/cgroup:/sys/fs/cgroup:rw
    - --env=SYSTEMD_PROC_CMDLINE=systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1
  "2":
    - --cgroupns=private
__lab_cgroup: "{{ __lab_cgroups[__lab_engine.host_info.CgroupVersion | default('1') | string] }}"
__lab_options:
  image: "{{ (__lab_engine.images | first).Id }}"
  network: "{{ lab_subnet }} {{ lab_bridge }}"
  argv: "{{ [
      '--stop-timeout=60',
      '--cap-add=ALL',
      '--cap-drop=SYS_RESOURCE',
      '--security-opt=seccomp=unconfined',
      '--security-opt=apparmor=unconfined',
      '--security-opt=systempaths=unconfined',
      '--tmpfs=/run:exec,mode=755',
      '--tmpfs=/run/lock',
      '--tmpfs=/tmp:exec,mode=1777',
      '--volume=/var/lib/docker',
      '--volume=/var/lib/containerd',
      '--volume=/srv',
      '--env=LAB_AUTHORIZED_KEY=' ~ lookup('ansible.builtin.file', __lab_private ~ '/ssh/id_ed25519.pub'),
    ] + __lab_cgroup }}"
__lab_specification: "{{ {
    'checkout': lab_root,
    'id': lookup('ansible.builtin.file', __lab_private ~ '/id'),
    'options': __lab_options,
  } | to_json(sort_keys=true) | hash('sha256') }}"

# What is there, by host name, and what of it can stay.
__lab_containers: "{{ __lab_engine.containers | selectattr('Labels.novacorrente_lab_host', 'in', lab_hosts) | list
  if lab_add_only else __lab_engine.containers }}"
__lab_present: "{{ dict(__lab_containers | map(attribute='Labels.novacorrente_lab_host') | zip(__lab_containers)) }}"
__lab_kept: "{{ __lab_present | dict2items | selectattr('key', 'in', lab_hosts)
  | selectattr('value.Labels.novacorrente_lab_specification', 'equalto', __lab_specification) | map(attribute='key') | list }}"
__lab_stale: "{{ __lab_present | dict2items | rejectattr('key', 'in', __lab_kept) | map(attribute='value') | map(attribute='Names')
  | map('first') | map('regex_replace', '^/', '') | list }}"
__lab_stopped: "{{ __lab_kept | map('extract', __lab_present) | rejectattr('State', 'equalto', 'running')
  | map(attribute='Labels.novacorrente_lab_host') | list }}"
__lab_missing: "{{ lab_hosts | difference(__lab_kept) | sort }}"
__lab_network_current: "{{ __lab_engine.networks | selectattr('Name', 'equalto', lab_name) | selectattr('Labels.novacorrente_lab', 'defined')
  | selectattr('Labels.novacorrente_lab_network', 'defined') | selectattr('Labels.novacorrente_lab_network', 'equalto', __lab_options.network) | length == 1 }}"
__lab_run: "{{ [
    '--detach',
    '--network=' ~ lab_name,
    '--label=novacorrente_lab=' ~ lab_name,
    '--label=novacorrente_lab_checkout=' ~ lab_root,
    '--label=novacorrente_lab_specification=' ~ __lab_specification,
  ] + __lab_options.argv + [lab_image] }}"
