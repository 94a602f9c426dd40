---
# Staging: nine hosts in three zones, the same shape as production with fewer members. An example, complete but for the secrets: addresses
# are from the range for documentation (the upper half of 192.0.2.0/24) and the image digests are placeholders.
#   ansible-playbook playbooks/validate.yml -i inventories/staging -e validate_online=false
# says that MinIO does not survive the loss of zone a, and why; compare inventories/prod/hosts.yml, where it does.
all:
  vars:
    # Codes of findings that you accept. Links cannot be read while the one member of Neo4j restarts.
    platform_accept_risks: [NEO4J_SINGLE]
  hosts:
    edge1: {ansible_host: 192.0.2.131, platform_zone: a}
    edge2: {ansible_host: 192.0.2.132, platform_zone: b}
    app1: {ansible_host: 192.0.2.141, platform_zone: a}
    app2: {ansible_host: 192.0.2.142, platform_zone: b}
    data1: {ansible_host: 192.0.2.151, platform_zone: a}
    data2: {ansible_host: 192.0.2.152, platform_zone: b}
    data3: {ansible_host: 192.0.2.153, platform_zone: c}
    data4: {ansible_host: 192.0.2.154, platform_zone: a}
    ops1: {ansible_host: 192.0.2.161, platform_zone: c}
  children:
    edge:
      hosts: {edge1: {}, edge2: {}}
    api:
      hosts: {app1: {}, app2: {}}
    worker:
      hosts: {app1: {}, app2: {}}
    scheduler:
      hosts: {app1: {}, app2: {}}
    # Four nodes with two drives each: one set of 8 drives, parity 4, writes need 5. Any one host may be lost, but not zone a with two.
    minio:
      hosts: {data1: {}, data2: {}, data3: {}, data4: {}}
    redis:
      hosts: {data1: {}, data2: {}, data3: {}}
    # Documents, and the outbox of the graph: a replica set, one member a zone.
    mongodb:
      hosts: {data1: {}, data2: {}, data3: {}}
    # The graph. Neo4j Community has one member, and a cluster of Enterprise needs three.
    neo4j:
      hosts: {data3: {}}
    registry:
      hosts: {ops1: {}}
    # Measurements: a rollout compares the first new member of the API with the others by them.
    prometheus:
      hosts: {ops1: {}}
    # Makes and keeps the backups. With a second host in another zone there is a copy that survives the loss of this one (inventories/prod).
    backup:
      hosts: {ops1: {}}
    ops:
      hosts: {ops1: {}}
