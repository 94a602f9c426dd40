---
# Thirteen hosts in three zones, which go on without any one zone. Copy this file over hosts.yml of prod or staging
# before the first deployment, and replace each change-me.
all:
  vars:
    # A virtual address or a load balancer's (inventories/README.md#the-way-to-the-site), and the name that points at it.
    platform_vip: change-me
    platform_domain: change-me
    # Set this to true if you accept the terms of Let's Encrypt (https://letsencrypt.org/repository/).
    tls_acme_terms_agreed: false

    # Each of these directories is a disk of its own (XFS). Mount them before the first run.
    minio_drives: [/srv/minio/drive1, /srv/minio/drive2]
    minio_memory_limit: 4096m
    mongodb_memory_limit: 4096m
    mongodb_oplog_mb: 10240
    neo4j_memory_mib: 4096
    redis_cache_maxmemory: 1gb
    redis_cache_memory_limit: 1536m
    api_memory_mib: 2048
    worker_memory_mib: 2048
  hosts:
    # If a host's own address is another than that for SSH, add platform_address.
    edge1: {ansible_host: change-me, platform_zone: a}
    edge2: {ansible_host: change-me, platform_zone: b}
    app1: {ansible_host: change-me, platform_zone: a}
    app2: {ansible_host: change-me, platform_zone: b}
    app3: {ansible_host: change-me, platform_zone: c}
    data1: {ansible_host: change-me, platform_zone: a}
    data2: {ansible_host: change-me, platform_zone: b}
    data3: {ansible_host: change-me, platform_zone: c}
    data4: {ansible_host: change-me, platform_zone: a}
    data5: {ansible_host: change-me, platform_zone: b}
    data6: {ansible_host: change-me, platform_zone: c}
    ops1: {ansible_host: change-me, platform_zone: c}
    ops2: {ansible_host: change-me, platform_zone: a}
  children:
    edge:
      hosts: {edge1: {}, edge2: {}}
    frontend:
      hosts: {app1: {}, app2: {}, app3: {}}
    api:
      hosts: {app1: {}, app2: {}, app3: {}}
    worker:
      hosts: {app1: {}, app2: {}, app3: {}}
    scheduler:
      hosts: {app1: {}, app2: {}}
    # One erasure set of 12 drives with a parity of 4. Writes need 8, so a zone with its 4 drives may be lost.
    # The number and the addresses of the nodes are fixed at the first start.
    minio:
      hosts: {data1: {}, data2: {}, data3: {}, data4: {}, data5: {}, data6: {}}
    redis:
      hosts: {data1: {}, data2: {}, data3: {}}
    mongodb:
      hosts: {data1: {}, data2: {}, data3: {}}
    neo4j:
      hosts: {data4: {}, data5: {}, data6: {}}
    registry:
      hosts: {ops1: {}}
    prometheus:
      hosts: {ops1: {}}
    # The first makes the backups, and each keeps a repository. They hold all data, so they serve no users.
    backup:
      hosts: {ops1: {}, ops2: {}}
    ops:
      hosts: {ops1: {}}
