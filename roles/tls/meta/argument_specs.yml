---
argument_specs:
  main:
    short_description: Run the platform's private CA and issue its certificates
    description:
      - Makes the private CA and a leaf certificate for each host and tier, all on the controller, in C(platform_pki_dir). The CA's key never
        leaves it; all keys are encrypted there with C(platform_ca_passphrase).
      - Leaf certificates are issued again if names or the CA changed. The hosts renew them from successors that the CA has signed in advance.
      - Supports check mode and diff mode, also on a bare controller.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      tls_ca_name:
        type: str
        default: "{{ platform_name }} platform CA"
        description: Common name of the CA.
      tls_ca_days:
        type: int
        default: 3650
        description: Lifetime of the CA in days.
      tls_ca_warn_days:
        type: int
        default: 365
        description: Each run warns if the CA has fewer days left.
      tls_leaf_days:
        type: float
        default: 90
        description:
          - Lifetime of a leaf certificate in days.
          - A shorter one takes effect at once, except for Neo4j, which keeps its certificate until that expires.
      tls_stagger_days:
        type: int
        default: 20
        description: Each leaf lives up to so many days less, so that they do not all expire on one day.
      tls_renew_days:
        type: float
        default: 30
        description: A leaf with fewer days left is renewed. Must be less than O(tls_leaf_days) - O(tls_stagger_days).
      tls_reserve_days:
        type: float
        default: 730
        description:
          - After each run, a host has successors of its certificates for at least this many days, and at most about half as many again.
          - With V(0) only the controller renews private certificates.
      tls_check_seconds:
        type: int
        default: 600
        description: Seconds between two checks of a host for certificates that are due.
      tls_tiers:
        type: dict
        description:
          - Tiers or groups whose hosts get a leaf certificate. By default what the tier descriptors ask for, which also holds for a tier that is left out.
          - Each may have C(names) and C(addresses) beside those that every leaf has
            (host name, C(<tier>.<platform_domain>), C(localhost), the host's address, 127.0.0.1), and C(usages), V(serverAuth) and V(clientAuth).
          - C(ports) are where the host shows it. They are checked before an old CA is retired.
          - The edge's certificate always has the host names of all routes.
          - C(exporter) is for all hosts, if there is a group C(prometheus).
      tls_extra_tiers:
        type: dict
        default: {}
        description: Further tiers, in the form of O(tls_tiers); an entry replaces one of the same name.
      tls_acme_directory: &acme_directory
        type: str
        default: ""
        description: URL of the ACME server's directory that gives the edge a public certificate. Empty leaves the edge with the private CA.
      tls_acme_email: &acme_email
        type: str
        default: ""
        description: Address that the ACME server may write to.
      tls_acme_names: &acme_names
        type: list
        elements: str
        description:
          - Names that get a public certificate, one each. By default C(platform_domain) and the host names of all routes.
          - A name must lead to the edge's port 80. A wildcard such as V(*.example.org) needs C(tls_acme_dns_provider) instead.
      tls_acme_renew_days: &acme_renew_days
        type: float
        default: 0
        description:
          - A public certificate is renewed when it has fewer days left, or earlier if its issuer advises that.
          - With V(0), or more than half of its lifetime, it is renewed in the last third.
          - One for less than ten days is renewed at half.
      tls_acme_terms_agreed: &acme_terms_agreed
        type: bool
        default: false
        description: Whether you agree to the ACME server's terms of service. No certificate is obtained without.
      tls_acme_validate_certs: &acme_validate_certs
        type: bool
        default: true
        description: Whether the ACME server's own certificate is checked.
      tls_acme_ca_path: &acme_ca_path
        type: str
        default: ""
        description: File on the controller with the certificates that the ACME server's own is checked with. Empty takes the system's.
      tls_acme_addresses:
        type: list
        elements: str
        default: []
        description: Further public addresses or host names that lead to the edge. Needed only for those that an edge host cannot reach itself.
      tls_acme_dns_provider:
        type: str
        default: ""
        choices: ["", cloudflare, desec, google, infomaniak, rfc2136, route53, script]
        description: The certbot plugin that writes DNS records for wildcards. V(script) runs O(tls_acme_dns_script).
      tls_acme_dns_credentials:
        type: dict
        default: {}
        no_log: true
        description: The keys of the plugin's credentials file. For V(route53) and V(script), environment variables. Secret.
      tls_acme_dns_script:
        type: str
        default: ""
        description: Text of a program that is called with C(add) or C(remove), and with C(CERTBOT_DOMAIN) and C(CERTBOT_VALIDATION) in its environment.
      tls_acme_dns_seconds:
        type: int
        default: 60
        description: Seconds to wait until a new DNS record has reached all name servers.
  acme:
    short_description: Order the public certificates of the edge
    description:
      - Has an edge host order the public certificates that are due, and warns of each name that gets none. Called by C(site.yml) and
        C(playbooks/certificates.yml).
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      tls_acme_directory: *acme_directory
      tls_acme_email: *acme_email
      tls_acme_names: *acme_names
      tls_acme_renew_days: *acme_renew_days
      tls_acme_terms_agreed: *acme_terms_agreed
      tls_acme_validate_certs: *acme_validate_certs
      tls_acme_ca_path: *acme_ca_path
  rotate:
    short_description: Take the replacement of the private CA a phase on
    description:
      - Begins the next phase if the rotation is in phase O(tls_completed_phase), and leaves it alone otherwise. Called by C(playbooks/ca_rotation.yml),
        which sees to it that a phase is complete.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      tls_completed_phase:
        type: str
        choices: [none, trust, leaves, forget]
        default: none
        description: The phase that is complete on all hosts. With V(none), a rotation to a new CA begins.
