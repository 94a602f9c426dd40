---
# Three hosts that run everything: the least that goes on without any one of them. It takes the place of hosts.yml in a copy of `staging`, whose other files
# fit. Names and addresses are yours to change; platform_images name the registry's host.
#
# What three hosts cannot give:
# - MinIO has no node to spare. Without one host it goes on reading and writing, without a second one it does neither, and a drive that fails meanwhile
#   stops writes. This risk is accepted below.
# - Neo4j Community has one member. Links cannot be read while node2 is away.
# - The backups lie on a host of the platform, and who has that host has all data. Name a repository elsewhere in backup_extra_repositories.
# - While node3 is away there are no rollouts, measurements and backups.
all:
  vars:
    platform_accept_risks: [MINIO_TOO_FEW_NODES, NEO4J_SINGLE]
  hosts:
    node1: {ansible_host: 192.0.2.131, platform_zone: a}
    node2: {ansible_host: 192.0.2.132, platform_zone: b}
    node3: {ansible_host: 192.0.2.161, platform_zone: c}
  children:
    edge:
      hosts: {node1: {}, node2: {}}
    api:
      hosts: {node1: {}, node2: {}}
    worker:
      hosts: {node1: {}, node2: {}}
    scheduler:
      hosts: {node1: {}, node2: {}}
    # Three nodes with two drives each: one set of 6 drives, parity 3, writes need 4.
    minio:
      hosts: {node1: {}, node2: {}, node3: {}}
    redis:
      hosts: {node1: {}, node2: {}, node3: {}}
    mongodb:
      hosts: {node1: {}, node2: {}, node3: {}}
    neo4j:
      hosts: {node2: {}}
    registry:
      hosts: {node3: {}}
    prometheus:
      hosts: {node3: {}}
    backup:
      hosts: {node3: {}}
    ops:
      hosts: {node3: {}}
