---
__tls_ca_certificate_file: "{{ platform_pki_dir }}/ca.crt"
__tls_ca_key_file: "{{ platform_pki_dir }}/ca.key"
__tls_acme_dir: "{{ platform_pki_dir }}/acme"

__tls_described: >-
  {{ __platform_catalog | novacorrente.platform.tier_certificates(domain=platform_domain, vip=platform_vip | default(''),
     variables=__platform_port_variables, internal=platform_s3_address) }}
# Leaf certificates of this host: what each must state, and the file that holds it with its encrypted key.
__tls_host: >-
  {{ __platform_catalog | novacorrente.platform.host_certificates(table=__tls_described | combine(tls_tiers, tls_extra_tiers), groups=groups,
     host=inventory_hostname, address=__platform_ip, domain=platform_domain, directory=platform_pki_dir ~ '/hosts/' ~ inventory_hostname) }}
__tls_certificates: "{{ __tls_host.certificates }}"
__tls_route_hosts: "{{ __platform_catalog.values() | map(attribute='routes') | flatten | map(attribute='host') | select | sort }}"
__tls_acme_file: "{{ __tls_acme_dir }}/platform.pem"
__tls_acme_account_file: "{{ __tls_acme_dir }}/account.key"
__tls_acme_server_file: "{{ __tls_acme_dir }}/directory.url"
# Without a record only Let's Encrypt's staging server is recognized, by the name of its issuers.
__tls_acme_other_server: >-
  {{ lookup('ansible.builtin.file', __tls_acme_server_file) != tls_acme_directory if __tls_acme_server_file is file
     else '(STAGING)' in __tls_acme_present.issuer.commonName | default('') and 'staging' not in tls_acme_directory }}
__tls_acme_webroot: "{{ platform_root }}/edge/live/acme"
__tls_acme_answers: >-
  {{ (__tls_acme_order.challenge_data | default({})).values() | selectattr('http-01', 'defined') | map(attribute='http-01') | list }}
__tls_acme_days: >-
  {{ ((__tls_acme_present.not_after | to_datetime('%Y%m%d%H%M%SZ')) - (now(utc=true).strftime('%Y%m%d%H%M%SZ') | to_datetime('%Y%m%d%H%M%SZ'))).days
     if __tls_acme_present else 0 }}
# Why a public certificate is due; empty where it is not.
__tls_acme_reason: >-
  {{ '' if not tls_acme_directory
     else 'there is none yet' if not __tls_acme_present
     else 'another server than tls_acme_directory issued it' if __tls_acme_other_server
     else 'its names differ from tls_acme_names' if __tls_acme_present.subject_alt_name | sort != ['DNS:'] | product(tls_acme_names) | map('join') | sort
     else 'it has ' ~ __tls_acme_days ~ ' days left' if __tls_acme_days | int < tls_acme_renew_days | int
     else '' }}

# For rotate.yml. While a CA is replaced, the second certificate is that of the one that does not issue.
__tls_other_ca: "{{ (platform_ca_certificate | regex_findall('(?s)-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----'))[1] | default('') }}"
__tls_ports: "{{ __tls_host.ports }}"
__tls_phases:
  none: The private CA is not being replaced.
  trust: "Phase 1 of 3: all hosts and clients learn to trust the new CA beside the old one, which still issues."
  leaves: "Phase 2 of 3: the new CA issues all certificates; both are trusted."
  forget: "Phase 3 of 3: the old CA is no longer trusted."
