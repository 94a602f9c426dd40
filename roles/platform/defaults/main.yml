---
# Shared by every role. Each variable is documented in meta/argument_specs.yml.
platform_name: novacorrente
platform_root: /srv/platform
platform_address: "{{ ansible_host | default(inventory_hostname) | novacorrente.platform.ipv4 }}"
# For tasks. Templates get platform_address itself resolved.
__platform_ip: "{{ platform_address | novacorrente.platform.ipv4 }}"
__platform_hosts: "{{ lookup('novacorrente.platform._hosts', 'names') }}"
platform_domain: platform.example.org
# LOCAL_VIP of plugins/plugin_utils/_base/addresses.py. Only the edge host itself reaches this address.
__platform_local_vip: 198.19.255.1
platform_vip: "{{ __platform_local_vip }}"
platform_s3_address: ""
platform_time_zone: Etc/UTC
platform_operations_networks: []
platform_ssh_tunnel: true
# The file with the tunnel's routes, and the environment of a task that runs on the controller and connects to a service.
__platform_tunnel: "{{ lookup('novacorrente.platform._hosts', 'tunnel') if __platform_diverts else '' }}"
__platform_tunnel_environment: >-
  {{ lookup('novacorrente.platform._hosts', 'tunnel environment') if __platform_diverts else {} }}
# While a host is off, that file may also redirect the registry to a standby.
__platform_diverts: "{{ platform_ssh_tunnel | bool or lookup('novacorrente.platform._hosts', 'off') | length > 0 }}"
platform_container_networks: 198.19.0.0/17
platform_registry: "{{ groups['registry'][:1] | novacorrente.platform.addresses(hostvars) | first ~ ':5000' if groups['registry'] | default([]) else '' }}"
# The addresses of the first registry and its standbys. Empty without a standby.
__platform_registries: >-
  {{ groups['registry'] | novacorrente.platform.addresses(hostvars) if groups['registry'][1] is defined else [] }}
platform_registry_username: platform
platform_images: {}
platform_pki_dir: "{{ lookup('novacorrente.platform.state', 'pki') }}"
platform_verified_backup: "{{ lookup('novacorrente.platform.state', 'verified_backup') }}"
platform_state_hosts: "{{ lookup('novacorrente.platform._hosts', 'lock hosts') }}"
platform_inventory_source: ""
platform_make_missing: false
platform_presets: true
# Empty until the role tls has made them.
platform_ca_certificate: "{{ lookup('ansible.builtin.file', platform_pki_dir ~ '/ca.crt') if (platform_pki_dir ~ '/ca.crt') is file else '' }}"
# Who is trusted, whichever of them issues: in the second phase of a CA's replacement they change places only.
__platform_authorities: "{{ platform_ca_certificate | regex_findall('(?s)-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----') | sort | join('\n') }}"
platform_leaf_certificate: "{{ __platform_leaf | regex_search('(?s)-----BEGIN CERTIFICATE-----.+-----END CERTIFICATE-----') | default('', true) }}"
platform_leaf_key: "{{ __platform_leaf | novacorrente.platform._pem_private_key(platform_ca_passphrase) if __platform_leaf else '' }}"
# The edge shows the public certificate where ACME has brought one.
__platform_leaf_file: "{{ platform_pki_dir ~ '/acme/platform.pem' if tier | default('') == 'edge' and (platform_pki_dir ~ '/acme/platform.pem') is file
  else platform_pki_dir ~ '/hosts/' ~ inventory_hostname ~ '/' ~ tier | default('') ~ '.pem' }}"
__platform_leaf: "{{ lookup('ansible.builtin.file', __platform_leaf_file) if __platform_leaf_file is file else '' }}"
# Names for which the edge hosts order a public certificate. A certificate that the inventory gives to the edge takes their place.
__platform_public_names: >-
  {{ tls_acme_names | default([platform_domain] + __platform_route_hosts) | map('lower') | unique
     if tls_acme_directory | default('') and not __platform_edge_has_own_certificate else [] }}
__platform_route_hosts: "{{ __platform_catalog.values() | map(attribute='routes') | flatten | map(attribute='host') | select | sort }}"
__platform_edge_has_own_certificate: "{{ groups['edge'] | default([]) | map('extract', hostvars, 'edge_certificate') | select('defined') | list | length > 0 }}"
# As published at https://www.cloudflare.com/ips/.
__platform_cloudflare_networks: [
  103.21.244.0/22, 103.22.200.0/22, 103.31.4.0/22, 104.16.0.0/13, 104.24.0.0/14, 108.162.192.0/18, 131.0.72.0/22,
  141.101.64.0/18, 162.158.0.0/15, 172.64.0.0/13, 173.245.48.0/20, 188.114.96.0/20, 190.93.240.0/20, 197.234.240.0/22,
  198.41.128.0/17, "2400:cb00::/32", "2405:8100::/32", "2405:b500::/32", "2606:4700::/32", "2803:f800::/32",
  "2a06:98c0::/29", "2c0f:f248::/32"]
# For the edge and for the firewall: the networks of edge_trusted_proxies, and the default of edge_ipv6.
__platform_proxy_networks: >-
  {{ (edge_trusted_proxies | default([]) | reject('eq', 'cloudflare') | list
      + (__platform_cloudflare_networks if 'cloudflare' in edge_trusted_proxies | default([]) else [])) | unique }}
__platform_edge_ipv6: "{{ platform_host_ipv6 | bool and not edge_load_balancer_networks | default([]) }}"
# Under this name the edge always shows its certificate of the private CA, so gates, the probe and Prometheus ask for it. Empty without ACME.
__platform_edge_name: >-
  {{ ['edge.' ~ platform_domain | lower, 'localhost'] | reject('in', __platform_public_names + __platform_route_hosts) | first
     if __platform_public_names else '' }}
# An edge that has had the controller's public certificate may still show it for every name.
__platform_edge_tls_name: >-
  {{ '' if (platform_pki_dir ~ '/acme/platform.pem') is file or (platform_pki_dir ~ '/acme/platform.pem.replaced') is file else __platform_edge_name }}
platform_apps: {}
platform_kubernetes: {}
platform_preview_domain: ""
platform_preview_logins: {}
platform_preview_limit: 3
platform_preview_hours: 72
platform_app_secret: "{{ platform_ca_passphrase }}"
# Allows a restore of volumes. Their hosts store its digest, and the backup host has it only during a restore.
__platform_volume_password: "{{ ('restore of volumes/' ~ platform_app_secret) | hash('sha256') }}"
platform_second_app_secret: ""
platform_max_header_kib: 32
platform_extra_tiers: {}
__platform_catalog: "{{ lookup('novacorrente.platform._catalog') }}"
# Names of all applications, and of those that presets have made.
__platform_applications: "{{ __platform_catalog.values() | selectattr('backup.data_name') | map(attribute='name') }}"
__platform_example: "{{ __platform_catalog.values() | selectattr('example') | map(attribute='name') }}"
__platform_example_api: "{{ 'api' in __platform_example }}"
__platform_example_pipeline: "{{ __platform_example | intersect(['worker', 'scheduler']) | length > 0 }}"
# An inventory without the preset frontend may have the edge serve that image's files.
__platform_nginx_image: >-
  {{ platform_images.nginx if 'frontend' in __platform_example
     else platform_images.frontend | default(platform_images.nginx, true) }}
# What the presets worker and scheduler share.
__platform_pipeline_env:
  PIPELINE_JOB_TIMEOUT: "{{ platform_job_timeout }}"
  PIPELINE_RETRIES: "{{ platform_job_retries }}"
  REDIS_HOST: ${redis.host}
  REDIS_CA_FILE: ${platform.ca_file}
  ALERT_PLATFORM: "{{ platform_name }}"
  ALERT_SMTP_HOST: "{{ platform_alert_smtp_host }}"
  ALERT_SMTP_PORT: "{{ platform_alert_smtp_port }}"
  ALERT_SMTP_SECURITY: "{{ platform_alert_smtp_security }}"
  ALERT_SMTP_USERNAME: "{{ platform_alert_smtp_username }}"
  ALERT_EMAIL_FROM: "{{ platform_alert_email_from }}"
  ALERT_EMAIL_TO: "{{ platform_alert_email_to | join(',') }}"
# Values of the variables that replace ports in the descriptors.
__platform_port_variables: >-
  {%- set names = __platform_catalog.values() | map(attribute='ports') | flatten | map(attribute='variable') | select | unique | list -%}
  {{ dict(names | zip(query('ansible.builtin.vars', *names, default=''))) }}
platform_zones: []
platform_allow_unpinned_images: false
platform_update_policies: {}
platform_update_outages: []
platform_update_wait_days: 0
platform_accept_risks: []
platform_minimum_disk_gib: 5
platform_minimum_inodes: 100000
platform_host_cpus: 0
platform_host_ipv6: false
platform_host_memory_mib: 0
platform_memory_reserve_mib: 384
platform_clock_tolerance: 5
platform_secure_logging: true
platform_security_profile: standard
platform_fast_path: true
platform_module_cache: true
platform_people: []
platform_people_passwords: {}
# The hosts keep the accounts of those who were removed, disabled. So a run that prepares the hosts knows whose logins must go.
__platform_people:
  people: "{{ platform_people }}"
  passwords: "{{ platform_people_passwords }}"
  former: "{{ __platform_hosts | map('extract', hostvars) | map(attribute='host_people.former', default=[]) | flatten | unique
    if host_people is defined else [] }}"
platform_job_timeout: 1800
platform_job_retries: 3
platform_logins: a
platform_other_logins: kept
# What follows the names by which tiers log in to each other, of both sets.
__platform_login: "{{ {'a': '', 'b': '_b'}[platform_logins] }}"
__platform_other_login: "{{ {'a': '_b', 'b': ''}[platform_logins] }}"
# Names of logins that end. Members that have not been changed yet may still need them, and a run of one tier knows nothing of the others'.
__platform_ended_logins: "{{ ['api', 'pipeline', 'applier'] | product([__platform_other_login]) | map('join')
  if platform_other_logins == 'removed' and rollout.plan.changes | default(1) == 0 and rollout.plan.tiers | length > 1 else [] }}"
# The default users of the stores. They are never removed for a missing entry, since a rotation lists one of two logins.
__platform_own_logins: [admin, backup, platform-probe, api, api_b, pipeline, pipeline_b, applier, applier_b]
# Whether Neo4j is a copy of the example API's outbox in MongoDB. Otherwise applications write to it directly.
__platform_outbox: "{{ 'applier' in __platform_catalog }}"
# Settings of the data tiers that their clients need, as the first member has them.
__platform_mongodb_set_name: "{{ (groups['mongodb'] | default([]))[:1] | map('extract', hostvars, 'mongodb_set_name') | first | default('platform') }}"
__platform_mongodb_database: "{{ (groups['mongodb'] | default([]))[:1] | map('extract', hostvars, 'mongodb_database') | first | default('platform') }}"
__platform_neo4j_edition: "{{ (groups['neo4j'] | default([]))[:1] | map('extract', hostvars, 'neo4j_edition') | first | default('community') }}"
platform_alert_smtp_host: ""
platform_alert_smtp_port: 587
platform_alert_smtp_security: starttls
platform_alert_smtp_username: ""
platform_alert_smtp_password: ""
platform_alert_email_from: "pipeline@{{ platform_domain }}"
platform_alert_email_to: []
platform_alert_webhook_url: ""
platform_prometheus_url: "{{ __platform_prometheus | map('regex_replace', '$', ':9090') | first | default('') }}"
platform_alertmanager_urls: "{{ __platform_prometheus | map('regex_replace', '$', ':9093') | list }}"
__platform_prometheus: "{{ groups['prometheus'] | default([]) | novacorrente.platform.addresses(hostvars) | map('regex_replace', '^', 'https://') | list }}"
platform_prometheus_username: platform
platform_prometheus_password: "{{ prometheus_password | default('') }}"
platform_observability: false
platform_small_monitoring: false
platform_uptime: "{{ platform_observability }}"
platform_self_healing: "{{ platform_observability | bool or platform_small_monitoring | bool }}"
platform_service_metrics: "{{ platform_observability }}"
platform_dashboards: "{{ platform_observability }}"
platform_central_logs: "{{ platform_observability }}"
platform_traces: "{{ platform_observability }}"
platform_traces_endpoint: ""
platform_traces_ratio: 1.0
__platform_logsearch_hosts: "{{ __platform_catalog.logsearch.hosts | default([]) }}"
__platform_tracestore_hosts: "{{ __platform_catalog.tracestore.hosts | default([]) }}"
# The standard variables of OpenTelemetry for the members of `tier`. Without a server, the example application writes its spans to its log.
__platform_otel: >-
  {{ __platform_otel_all | dict2items | selectattr('value') | items2dict if platform_traces | bool else {} }}
__platform_otel_store: >-
  {{ __platform_otel_to_store if __platform_tracestore_hosts | length > 0 and not platform_traces_endpoint else {} }}
__platform_otel_to_store:
  OTEL_TRACES_EXPORTER: otlp
  OTEL_EXPORTER_OTLP_ENDPOINT: >-
    https://{{ __platform_tracestore_hosts | novacorrente.platform.addresses(hostvars) | first }}:4318
  OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE: /.platform/ca.crt
__platform_otel_all:
  OTEL_SERVICE_NAME: "{{ tier }}"
  OTEL_RESOURCE_ATTRIBUTES: "service.namespace={{ platform_name | urlencode }},host.name={{ inventory_hostname | urlencode }}"
  OTEL_PROPAGATORS: tracecontext,baggage
  OTEL_TRACES_SAMPLER: parentbased_traceidratio
  OTEL_TRACES_SAMPLER_ARG: "{{ platform_traces_ratio | string }}"
  OTEL_TRACES_EXPORTER: "{{ 'otlp' if platform_traces_endpoint else 'console' if tier in __platform_example else 'none' }}"
  OTEL_METRICS_EXPORTER: none
  OTEL_LOGS_EXPORTER: none
  OTEL_EXPORTER_OTLP_PROTOCOL: http/protobuf
  # Exporters append /v1/traces.
  OTEL_EXPORTER_OTLP_ENDPOINT: "{{ platform_traces_endpoint | default('', true) | regex_replace('/v1/traces/?$', '') }}"
platform_restart: ""
platform_scrape_seconds: "{{ 15 if platform_small_monitoring | bool else 5 }}"
platform_health_check_factor: 1
# Many templates read this, so a small inventory needs no lookup.
platform_light_idle: "{{ groups['all'] | length <= 3 or lookup('novacorrente.platform._hosts', 'names') | length <= 3 }}"
# Containers with this annotation share one shim of containerd, as those of a pod do.
__platform_shared_shim: io.containerd.runc.v2.group=novacorrente
__platform_on_demand: /bin/bash /usr/local/lib/platform/on-demand
platform_canary_seconds: 60
platform_canary_requests: 20
# hostvars lacks the defaults of roles.
__platform_quick_interval: "{{ hostvars[inventory_hostname].rollout_gate_interval | default(0.5) | float }}"
platform_canary_patience: 300
platform_canary_metrics: {}
# For reactions of the module files, followed by units: a command that enables and starts them, and its check.
# Units replace the init scripts of their packages, and each update of those would reload systemd twice.
__platform_start: [env, SYSTEMCTL_SKIP_SYSV=1, systemctl, enable, --now]
__platform_are_running:
  - /bin/sh
  - -c
  - >-
    states=$(systemctl show --value --property=ActiveState,UnitFileState "$@") &&
    ! echo "$states" | grep -qvx -e active -e enabled -e static -e ''
  - running
