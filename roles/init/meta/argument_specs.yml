---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Write a project that uses the platform
    description:
      - Writes an inventory, its secrets, C(ansible.cfg), playbooks and workflows on the controller. No file is ever replaced.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      init_directory:
        type: path
        default: .
        description: The project's directory.
      init_hosts:
        type: raw
        default: ""
        description: The hosts as C([user@]host[:port]), with IPv4 addresses or DNS names, as a list or separated by commas.
      init_domain:
        type: str
        default: ""
        description: The public host name.
      init_image:
        type: str
        default: ""
        description: The first application's image. Either one in a registry, C(build:<directory>) or C(oci:<directory>:<tag>).
      init_port:
        type: raw
        default: 8080
        description: The port on which that image speaks HTTP.
      init_services:
        type: raw
        default: ""
        description: Data services that the application uses, any of C(postgresql), C(mongodb), C(redis), C(neo4j) and C(minio).
      init_backup_url:
        type: str
        default: ""
        description:
          - An S3 endpoint and a bucket for a copy of the backups, such as C(https://s3.example.org/bucket).
          - The platform's name is added as a directory, so environments can share a bucket.
      init_backup_access_key:
        type: str
        default: ""
        no_log: true
        description: That bucket's access key. Empty takes the environment variable C(PLATFORM_BACKUP_ACCESS_KEY).
      init_backup_secret_key:
        type: str
        default: ""
        no_log: true
        description: Its secret key. Empty takes the environment variable C(PLATFORM_BACKUP_SECRET_KEY).
      init_backup_region:
        type: str
        default: ""
        description: Becomes C(backup_s3_region).
      init_alert_chat:
        description: The incoming webhook of the chat that gets alerts. It is stored with the secrets. Default is E(PLATFORM_ALERT_CHAT).
        type: str
        default: ""
        no_log: true
      init_vip:
        type: str
        default: ""
        description: A free address in the network of the edge hosts. Without one, only the first host runs the edge. The profile C(production) needs one.
      init_operations_networks:
        type: raw
        default: ""
        description: Addresses or networks that may reach databases and consoles without SSH. The controller needs none.
      init_user:
        type: str
        default: ""
        description: The SSH user, who may use sudo. With a root login it is created, by default as C(deploy). Empty leaves it to your SSH configuration.
      init_profile:
        type: str
        default: ""
        description: C(one_host), C(three_hosts), C(shared_hosts) or C(production). Empty chooses by the number of hosts.
      init_name:
        type: str
        default: platform
        description: The project's name. The platform's name is this and the environment.
      init_environment:
        type: str
        default: prod
        description: The inventory's name. The workflows know C(staging) and C(prod).
      init_app:
        type: str
        default: web
        description: The first application's name.
      init_secret_store:
        type: str
        default: vault
        description: C(vault) for Ansible Vault, or C(sops).
      init_age_recipient:
        type: str
        default: ""
        description: A public age key, for SOPS. With Ansible Vault it becomes C(backup_escrow_recipient).
      init_push_to:
        type: str
        default: ""
        description: Becomes C(registry_push_to). With it the platform runs no registry.
      init_sources:
        type: dict
        default: {}
        description: Becomes C(registry_sources).
      init_architecture:
        type: str
        default: ""
        description: Becomes C(registry_architecture). Empty takes that of the hosts, or C(amd64) if they are not contacted.
      init_inspect_hosts:
        type: raw
        default: auto
        description: Whether init logs in to the hosts. V(auto) does, unless C(init_operations_networks) is given and the login is not root's.
      init_acme_directory:
        type: str
        default: ""
        description: The ACME server's directory, or C(none). Empty takes Let's Encrypt, except for a reserved domain such as C(.test) or C(example.org).
      init_acme_email:
        type: str
        default: ""
        description: Becomes C(tls_acme_email).
      init_acme_ca_path:
        type: str
        default: ""
        description: Becomes C(tls_acme_ca_path).
      init_lock_images:
        type: bool
        default: true
        description: Whether the images are resolved and built at once. Otherwise run C(playbooks/images.yml).
      init_minimal:
        type: bool
        default: false
        description: Whether the project gets only the inventory and what it needs.
      init_extras:
        type: raw
        default: ""
        description: What a minimal project also gets, any of V(workflows) and V(awx). Other projects get both.
      init_collection_url:
        type: str
        default: https://github.com/novacorrente/platform.git
        description: The Git repository from which workflows and AWX install this collection.
      init_collection_version:
        type: str
        default: main
        description: Its tag, branch or commit.
