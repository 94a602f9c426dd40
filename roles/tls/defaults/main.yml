---
# Each variable is documented in meta/argument_specs.yml.
tls_ca_name: "{{ platform_name }} platform CA"
tls_ca_days: 3650
tls_leaf_days: 90
tls_stagger_days: 20
tls_renew_days: 30
tls_reserve_days: 730
tls_check_seconds: 600
tls_ca_warn_days: 365
tls_tiers: "{{ __tls_described }}"
tls_extra_tiers: {}
tls_completed_phase: none

# Public certificates by ACME for the edge. Off as long as no directory is named.
tls_acme_directory: ""
tls_acme_email: ""
tls_acme_names: "{{ ([platform_domain] + __platform_route_hosts) | unique }}"
tls_acme_renew_days: 0
tls_acme_terms_agreed: false
tls_acme_validate_certs: true
tls_acme_ca_path: ""
tls_acme_addresses: []
tls_acme_dns_provider: ""
tls_acme_dns_credentials: {}
tls_acme_dns_script: ""
tls_acme_dns_seconds: 60
