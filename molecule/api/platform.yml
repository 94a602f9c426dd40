---
hosts: {mol-api: 188}
vip: 189
groups: [edge, api, worker, scheduler, minio, redis, mongodb, neo4j, registry]
settings:
  platform_accept_risks:
    - API_TOO_FEW_HOSTS
    - EDGE_TOO_FEW_HOSTS
    - MINIO_TOO_FEW_NODES
    - MONGODB_TOO_FEW_MEMBERS
    - REDIS_TOO_FEW_NODES
    - SCHEDULER_TOO_FEW_HOSTS
    - WORKER_TOO_FEW_HOSTS
