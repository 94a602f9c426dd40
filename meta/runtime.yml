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
plugin_routing:
  # These run from the module cache on the host (docs/design/rollouts.md).
  modules:
    _engine: {action_plugin: novacorrente.platform.cached}
    app_gate: {action_plugin: novacorrente.platform.cached}
    container_gate: {action_plugin: novacorrente.platform.cached}
    edge_handover: {action_plugin: novacorrente.platform.cached}
    haproxy_server: {action_plugin: novacorrente.platform.cached}
    http_gate: {action_plugin: novacorrente.platform.cached}
    _journal: {action_plugin: novacorrente.platform.cached}
    minio_gate: {action_plugin: novacorrente.platform.cached}
    minio_settings: {action_plugin: novacorrente.platform.cached}
    mongodb_gate: {action_plugin: novacorrente.platform.cached}
    mongodb_settings: {action_plugin: novacorrente.platform.cached}
    mongodb_step_down: {action_plugin: novacorrente.platform.cached}
    neo4j_gate: {action_plugin: novacorrente.platform.cached}
    neo4j_settings: {action_plugin: novacorrente.platform.cached}
    postgresql_drain: {action_plugin: novacorrente.platform.cached}
    postgresql_gate: {action_plugin: novacorrente.platform.cached}
    _postgresql_image: {action_plugin: novacorrente.platform.cached}
    postgresql_settings: {action_plugin: novacorrente.platform.cached}
    redis_failover: {action_plugin: novacorrente.platform.cached}
    redis_gate: {action_plugin: novacorrente.platform.cached}
    _registry_images: {action_plugin: novacorrente.platform.cached}
    _status: {action_plugin: novacorrente.platform.cached}
