---
__tls_ca_certificate_file: "{{ platform_pki_dir }}/ca.crt"
__tls_ca_key_file: "{{ platform_pki_dir }}/ca.key"
__tls_acme_dir: "{{ platform_pki_dir }}/acme"

__tls_described: >-
  {{ __platform_catalog | novacorrente.platform._tier_certificates(domain=platform_domain, vip=platform_vip | default(''),
     variables=__platform_port_variables, internal=platform_s3_address) }}
# A standby registry also answers at the first one's address.
__tls_standby: "{{ {'registry': {'addresses': __platform_registries[:1]}} if __platform_registries else {} }}"
__tls_table: >-
  {{ __tls_described | combine(tls_tiers, tls_extra_tiers)
     | combine(__tls_standby, recursive=true, list_merge='append') }}
# Leaf certificates of this host: what each must state, and the file that holds it with its encrypted key.
__tls_host: >-
  {{ __platform_catalog | novacorrente.platform._host_certificates(table=__tls_table, groups=groups,
     host=inventory_hostname, address=__platform_ip, domain=platform_domain, directory=platform_pki_dir ~ '/hosts/' ~ inventory_hostname) }}
__tls_certificates: "{{ __tls_host.certificates }}"

# For the renewal on the hosts.
__tls_edge: "{{ __platform_catalog | dict2items | selectattr('value.kind', 'eq', 'edge') | selectattr('value.hosts', 'contains', inventory_hostname) | list }}"
__tls_edge_hosts: "{{ __tls_edge | map(attribute='value.hosts') | flatten }}"
__tls_orders: "{{ __tls_edge | length > 0 and __platform_public_names | length > 0 }}"
__tls_acme_file: "{{ __tls_acme_dir }}/platform.pem"
__tls_acme_packages: "{{ ['certbot', 'openssl'] + ([] if tls_acme_dns_provider in ['', 'script'] else ['python3-certbot-dns-' ~ tls_acme_dns_provider]) }}"
__tls_public:
  tier: "{{ __tls_edge[0].key }}"
  directory: "{{ tls_acme_directory }}"
  names: "{{ __platform_public_names }}"
  servers: "{{ (__platform_public_names + __platform_route_hosts) | unique }}"
  addresses: >-
    {{ (tls_acme_addresses + [platform_vip | default('')] + __tls_edge_hosts | novacorrente.platform.addresses(hostvars)
        + __tls_edge_hosts | map('extract', hostvars, 'ansible_host') | select('defined') | list) | select | unique }}
  renew_days: "{{ tls_acme_renew_days | float }}"
  terms_agreed: "{{ tls_acme_terms_agreed | bool }}"
  email: "{{ tls_acme_email }}"
  validate_certs: "{{ tls_acme_validate_certs | bool }}"
  trusted: "{{ lookup('ansible.builtin.file', tls_acme_ca_path) if tls_acme_ca_path and __tls_orders else '' }}"
  dns_provider: "{{ tls_acme_dns_provider }}"
  dns_script: "{{ tls_acme_dns_script }}"
  dns_seconds: "{{ tls_acme_dns_seconds | int }}"
  dns_credentials: "{{ tls_acme_dns_credentials }}"
  earlier: "{{ __tls_acme_file if __tls_orders else '' }}"

# For rotate.yml. While a CA is replaced, the second certificate is that of the one that does not issue.
__tls_other_ca: "{{ (platform_ca_certificate | regex_findall('(?s)-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----'))[1] | default('') }}"
__tls_ports: "{{ __tls_host.ports }}"
__tls_phases:
  none: The private CA is not being replaced.
  trust: "Phase 1 of 3: all hosts and clients learn to trust the new CA beside the old one, which still issues."
  leaves: "Phase 2 of 3: the new CA issues all certificates; both are trusted."
  forget: "Phase 3 of 3: the old CA is no longer trusted."
__tls_later_packages:
  names: "{{ __tls_acme_packages if tls_acme_directory | default('') and __tls_orders else [] }}"

# The options of two modules, which the engine passes on too.
__tls_leaves_options:
  certificates: "{{ __tls_certificates }}"
  ca_certificate: "{{ __tls_ca_certificate_file }}"
  ca_key: "{{ __tls_ca_key_file }}"
  passphrase: "{{ platform_ca_passphrase }}"
  days: "{{ tls_leaf_days }}"
  spread_days: "{{ tls_stagger_days }}"
  renew_days: "{{ tls_renew_days }}"
  reserve_days: "{{ tls_reserve_days }}"
  ca_warn_days: "{{ tls_ca_warn_days }}"
__tls_renewal_options:
  root: "{{ platform_root }}"
  certificates: "{{ __tls_certificates }}"
  ca:
    certificate: "{{ __tls_ca_certificate_file }}"
    key: "{{ __tls_ca_key_file }}"
    passphrase: "{{ platform_ca_passphrase }}"
  lifetimes:
    days: "{{ tls_leaf_days }}"
    spread_days: "{{ tls_stagger_days }}"
    renew_days: "{{ tls_renew_days }}"
    reserve_days: "{{ tls_reserve_days }}"
  public: "{{ __tls_public if __tls_edge else {} }}"
