---
- name: Configure the cluster, its users and its databases
  novacorrente.platform.postgresql_settings: "{{ __postgresql_settle_options }}"
  no_log: "{{ platform_secure_logging }}"
