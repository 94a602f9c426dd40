---
# Production: thirteen hosts in three zones. An example, complete but for the secrets: addresses are from the range for documentation
# (192.0.2.0/24) and the image digests are placeholders. Copy the directory, change what is yours, then ask what is still missing:
#   ansible-playbook playbooks/validate.yml -i inventories/prod -e validate_online=false
#
# A group is a tier: a host runs what its groups say. Everything else about a host is its address and its zone; how the tiers find
# each other, who may talk to whom, and who may be taken down when, follows from these facts.
all:
  vars:
    # Codes of findings that you accept. Links cannot be read while the one member of Neo4j restarts.
    platform_accept_risks: [NEO4J_SINGLE]
  hosts:
    # ansible_host is the address that the hosts use among themselves, too. Where Ansible logs in at another one, set platform_address beside it. The
    # controller has to reach that as well: it fills the registry, asks gates and settles clusters. Behind a jump host, run it on a host of the group ops.
    edge1: {ansible_host: 192.0.2.11, platform_zone: a}
    edge2: {ansible_host: 192.0.2.12, platform_zone: b}
    app1: {ansible_host: 192.0.2.21, platform_zone: a}
    app2: {ansible_host: 192.0.2.22, platform_zone: b}
    app3: {ansible_host: 192.0.2.23, platform_zone: c}
    data1: {ansible_host: 192.0.2.31, platform_zone: a}
    data2: {ansible_host: 192.0.2.32, platform_zone: b}
    data3: {ansible_host: 192.0.2.33, platform_zone: c}
    data4: {ansible_host: 192.0.2.34, platform_zone: a}
    data5: {ansible_host: 192.0.2.35, platform_zone: b}
    data6: {ansible_host: 192.0.2.36, platform_zone: c}
    ops1: {ansible_host: 192.0.2.41, platform_zone: c}
    ops2: {ansible_host: 192.0.2.42, platform_zone: a}
  children:
    # Virtual IP, nginx and HAProxy. Two or more, in one network (the virtual address moves between them).
    edge:
      hosts: {edge1: {}, edge2: {}}
    # The API, and the workers and the scheduler of the pipeline. Two or more each; of the schedulers one is active.
    api:
      hosts: {app1: {}, app2: {}, app3: {}}
    worker:
      hosts: {app1: {}, app2: {}, app3: {}}
    scheduler:
      hosts: {app1: {}, app2: {}}
    # Object storage. Six nodes with two drives each are one erasure set of 12 drives with a parity of 4: writes need 8 drives, so that
    # a whole zone (2 nodes, 4 drives) may be lost. With four nodes in three zones one zone holds two of them, and its loss stops writes.
    # Their number, order and addresses are fixed at the first start (README of role minio).
    minio:
      hosts: {data1: {}, data2: {}, data3: {}, data4: {}, data5: {}, data6: {}}
    # Cache and job queue with Sentinel. An odd number, one a zone.
    redis:
      hosts: {data1: {}, data2: {}, data3: {}}
    # Documents, and the outbox of the graph: a replica set. An odd number of members, one a zone, as a primary needs the majority.
    mongodb:
      hosts: {data1: {}, data2: {}, data3: {}}
    # The graph. Neo4j Community has one member, and a cluster of Enterprise needs three.
    neo4j:
      hosts: {data5: {}}
    # The image registry, and what operators use.
    registry:
      hosts: {ops1: {}}
    # Measurements: a rollout compares the first new member of the API with the others by them.
    prometheus:
      hosts: {ops1: {}}
    # The first makes the backups, each keeps a repository of its own. In two zones, and on no host that serves users: who has such a host has all data.
    backup:
      hosts: {ops1: {}, ops2: {}}
    ops:
      hosts: {ops1: {}}
