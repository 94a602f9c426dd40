---
requires_ansible: ">=2.19.0,<2.23,!=2.21.0,!=2.21.1,!=2.21.2,!=2.21.3,!=2.21.4,!=2.21.5"
action_groups:
  # The options that all gates share can be given once, by module_defaults of group/novacorrente.platform.gates.
  gates:
    - app_gate
    - container_gate
    - http_gate
    - kubernetes_gate
    - minio_gate
    - mongodb_gate
    - neo4j_gate
    - postgresql_gate
    - prometheus_gate
    - redis_gate
