---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Make or remove a lab of systemd containers on this machine
    description:
      - Runs on the controller, against a Docker engine of this machine. Each host is a Debian container with systemd, SSH and an
        engine of its own, at a fixed address of a network of its own.
      - Hosts that are as described are kept, and started if they are stopped. A host of another image, other options, or another
        checkout is recreated, since its secrets are not this checkout's.
      - Also makes what an inventory needs to reach them, namely C(generated.yml), the SSH key, the host keys, and the vaulted secrets.
    options:
      lab_state:
        type: str
        default: present
        choices: [present, absent]
        description: Whether the lab is there. V(absent) removes the hosts with their data and the network; secrets and images stay.
      lab_name:
        type: str
        default: novacorrente-lab
        description: Name of the network, and what container names begin with.
      lab_root:
        type: path
        default: "{{ playbook_dir | realpath | dirname }}"
        description: The checkout; C(.lab) in it holds the SSH key and the vault's password. The directory above the playbook's by default.
      lab_inventory:
        type: path
        default: "{{ lab_root }}/inventories/lab"
        description: The inventory directory that gets C(generated.yml) and C(group_vars/all/vault.yml). C(inventories/lab) of the checkout by default.
      lab_engine:
        type: str
        default: "{{ lookup('ansible.builtin.env', 'DOCKER_HOST') or __lab_engine_default }}"
        description: Address of the Docker engine. E(DOCKER_HOST), or the lab's own engine if it runs, or the machine's.
      lab_image:
        type: str
        default: novacorrente-lab/host:latest
        description: Image of the hosts, made by C(tools/images.py host).
      lab_subnet:
        type: str
        default: 198.18.0.0/24
        description: Network of the lab, a /24 that this machine does not use. The first address is the controller's.
      lab_bridge:
        type: str
        default: nc-lab
        description: Name of the network's interface on this machine, at most 15 characters.
      lab_hosts:
        type: dict
        default:
          edge1: 11
          edge2: 12
          app1: 21
          app2: 22
          data1: 31
          data2: 32
          data3: 33
          data4: 34
          ops1: 41
        description: Host names, and the last number of each address in O(lab_subnet).
      lab_add_only:
        type: bool
        default: false
        description: Leave the hosts alone that are not in O(lab_hosts), instead of removing them. The host keys are then stored in O(lab_inventory).
      lab_user:
        type: str
        default: operator
        description: The account of O(lab_image) that SSH reaches; it may use sudo without a password.
      lab_boot_timeout:
        type: int
        default: 120
        description: Seconds until every host must answer on SSH.
      lab_secrets:
        type: list
        elements: str
        description: Names of the secrets to make, by default all that the roles require. One that is there keeps its value.
      lab_secret_length:
        type: int
        default: 40
        description: Characters of a secret.
      lab_secure_logging:
        type: bool
        default: true
        description: Whether tasks that see secrets hide their results.
