---
# Three hosts that run everything, and go on without any one of them. Replace each change-me, and run:
#   ansible-playbook site.yml -i inventories/prod
all:
  hosts:
    # Debian 13 with 10 GiB of memory and 20 GiB of disk each. You log in by SSH, and sudo asks for no password.
    # If a host's own address is another than that for SSH, add platform_address.
    node1: {ansible_host: change-me, platform_zone: a}
    node2: {ansible_host: change-me, platform_zone: b}
    node3: {ansible_host: change-me, platform_zone: c}
  vars:
    # The way to the site. Choose one of three: inventories/README.md#the-way-to-the-site.
    #
    # 1. Your provider's load balancer, which is best for rented servers. platform_vip is its public address.
    #    Uncomment these two lines. The first has the network that it connects from, such as 10.0.1.0/28.
    # edge_load_balancer_networks: [change-me]
    # edge_proxy_protocol: true
    #
    # 2. A virtual address, in a network of your own. platform_vip is a free address in the hosts' network.
    #
    # 3. One DNS record each for node1 and node2. Delete the line platform_vip.
    #    While one of the two is off or restarts its edge, the visitors of its address get errors or wait.
    platform_vip: change-me

    # Point it at platform_vip, or with the third way at node1 and node2.
    platform_domain: change-me
    # Set this to true if you accept the terms of Let's Encrypt (https://letsencrypt.org/repository/).
    # The edge then gets a certificate that browsers trust.
    tls_acme_terms_agreed: false

    # While one host is off, MinIO reads and writes, but has no further drive to spare.
    platform_accept_risks: [MINIO_TOO_FEW_NODES]
  # A host runs what its groups say.
  children:
    edge:
      hosts: {node1: {}, node2: {}}
    frontend:
      hosts: {node1: {}, node2: {}}
    api:
      hosts: {node1: {}, node2: {}}
    worker:
      hosts: {node2: {}, node3: {}}
    scheduler:
      hosts: {node1: {}, node3: {}}
    # The number and the addresses of its nodes are fixed at the first start.
    minio:
      hosts: {node1: {}, node2: {}, node3: {}}
    redis:
      hosts: {node1: {}, node2: {}, node3: {}}
    mongodb:
      hosts: {node1: {}, node2: {}, node3: {}}
    # An applier beside each member keeps it equal to the others.
    neo4j:
      hosts: {node1: {}, node2: {}, node3: {}}
    # In these three, the second host takes over while the first is off. Do not change their order.
    registry:
      hosts: {node3: {}, node1: {}}
    prometheus:
      hosts: {node3: {}, node1: {}}
    backup:
      hosts: {node3: {}, node2: {}}
    ops:
      hosts: {node3: {}}
