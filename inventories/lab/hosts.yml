---
# The lab: nine systemd containers on this machine (playbooks/lab.yml makes them). Groups and zones are stated here; addresses and
# SSH access are written beside this file, to generated.yml, when the lab is made.
all:
  children:
    edge:
      hosts:
        edge1: {platform_zone: a}
        edge2: {platform_zone: b}
    api:
      hosts:
        app1: {platform_zone: a}
        app2: {platform_zone: b}
    frontend:
      hosts: {app1: {}, app2: {}}
    worker:
      hosts: {app1: {}, app2: {}}
    scheduler:
      hosts: {app1: {}, app2: {}}
    minio:
      hosts:
        data1: {platform_zone: a}
        data2: {platform_zone: b}
        data3: {platform_zone: c}
        data4: {platform_zone: a}
    redis:
      hosts: {data1: {}, data2: {}, data3: {}}
    mongodb:
      hosts: {data1: {}, data2: {}, data3: {}}
    neo4j:
      hosts: {data3: {}, data4: {}}
    registry:
      hosts:
        ops1: {platform_zone: c}
    prometheus:
      hosts: {ops1: {}}
    # A second repository in another zone.
    backup:
      hosts: {ops1: {}, data4: {}}
    ops:
      hosts: {ops1: {}}
