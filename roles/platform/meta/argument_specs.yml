---
argument_specs:
  # Not `main`: Ansible would check these once more for each role that depends on this one, a second each time with nine hosts.
  # playbooks/validate.yml checks them once.
  variables:
    short_description: Variables that all roles of the platform share
    description:
      - This role has no tasks. The others depend on it for its defaults, so that a shared variable is written down once.
      - An inventory states facts only, groups, addresses, zones, images and secrets. How the tiers find each other follows from these.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      platform_name:
        type: str
        default: novacorrente
        description: Short name of this platform, lower-case letters, digits and hyphens. Names the private CA and what is announced outside.
      platform_root:
        type: path
        default: /srv/platform
        description: Absolute directory on the hosts under which each tier has its releases, live files and data.
      platform_address:
        type: str
        default: "{{ ansible_host | default(inventory_hostname) }}"
        description:
          - IPv4 address of this host, under which the other hosts reach it. It must be set on one of the host's interfaces.
          - A DNS name is resolved once a run, on the controller, and must have exactly one IPv4 address.
          - Needed if C(ansible_host) is not such an address, for example behind a jump host.
      platform_zone:
        type: str
        description:
          - Zone (room, rack, availability zone) of this host. Given for all hosts or for none.
          - C(playbooks/validate.yml) checks with it whether each cluster survives the loss of a zone.
      platform_apps:
        type: dict
        default: {}
        description: Your applications by name, the same on all hosts. C(docs/reference/applications.md) lists their keys.
      platform_preview_domain:
        type: str
        default: ""
        description: Turns on previews. Each gets a name below this domain, which must lead to the edge.
      platform_preview_logins:
        type: dict
        default: {}
        description: The passwords with which people open previews, by user name. Keep them in the vault.
      platform_preview_limit:
        type: int
        default: 3
        description: How many previews may run at the same time.
      platform_preview_hours:
        type: float
        default: 72
        description: Hours after which a preview is removed, with its data.
      platform_kubernetes:
        type: dict
        default: {}
        description: Kubernetes clusters that applications can run on, by name, the same on all hosts. C(docs/guides/kubernetes.md) lists their keys.
      platform_second_app_secret:
        type: str
        default: ""
        no_log: true
        description: >-
          While `platform_app_secret` changes, its other value. Applications that others call accept the tokens of both. `rotate_secrets.yml` sets it.
      platform_max_header_kib:
        type: int
        default: 32
        description: The most that the headers of a request or an answer may have, cookies included, from 8 to 256. A change restarts the applications.
      platform_app_secret:
        type: str
        no_log: true
        default: "{{ platform_ca_passphrase }}"
        description: The passwords that applications get by C(uses) are derived from this. Change it together with O(platform_logins).
      platform_extra_tiers:
        type: dict
        default: {}
        description:
          - Tiers from roles outside the collection, the same on all hosts. A key names a tier, and its value a role that has C(meta/tier.yml).
          - The role is one of a collection, one in C(./roles) or C(roles_path), or a path.
      platform_zones:
        type: list
        elements: str
        default: []
        description: Names that O(platform_zone) may have. Empty means that any name is accepted.
      platform_vip:
        type: str
        default: The local virtual address
        description:
          - Virtual IP address that the edge hosts share; clients connect to it. In the network of the edge hosts, and no host's own.
          - With C(edge_load_balancer_networks) it is the address of the load balancer.
          - The default is the local virtual address V(198.19.255.1). Visitors then use the own address of each edge host.
      platform_s3_address:
        type: str
        default: ''
        description:
          - Internal IPv4 address of an external load balancer, on whose port 9000 the probe reaches S3.
          - Without it, the probe sends no requests to S3 behind a load balancer.
      platform_people:
        type: list
        elements: dict
        default: []
        description: The people who have access, see docs/guides/people.md. Delete an entry to remove all of a person's access.
        options:
          name:
            type: str
            required: true
            description: Login name on the hosts. In services it is C(person_<name>).
          role:
            type: str
            required: true
            choices: [viewer, deployer, admin]
            description: What the person may do.
          keys:
            type: list
            elements: str
            required: true
            no_log: false
            description: Public SSH keys. May be empty.
          state:
            type: str
            choices: [absent]
            description: Give V(absent) to remove the logins of a person whom the hosts do not remember, as after a disaster recovery.
      platform_people_passwords:
        type: dict
        default: {}
        no_log: true
        description: Passwords for the data services and Prometheus, by the name of a person. Without one the person has SSH only.
      platform_security_profile:
        type: str
        choices: [basic, hardened, standard, strict]
        default: standard
        description:
          - Sets the defaults of C(host_hardening), C(edge_tls_curves), C(edge_waf_mode) and C(edge_ban_after).
          - V(hardened) hardens hosts and TLS, and the web application firewall only logs. With V(strict) it blocks, and repeat offenders are banned.
          - V(standard) is V(hardened) with a firewall that blocks attacks in the URL and headers, and only logs those in bodies.
          - All three need an nginx image with ModSecurity.
      platform_domain:
        type: str
        default: platform.example.org
        description: Public host name of the platform, which clients resolve to O(platform_vip).
      platform_time_zone:
        type: str
        default: Etc/UTC
        description: Time zone of hosts and schedules, a name of the IANA data base.
      platform_operations_networks:
        type: list
        elements: str
        default: []
        description: Networks in CIDR form that reach consoles and databases directly. Without C(platform_ssh_tunnel), the controller must be in one of them.
      platform_ssh_tunnel:
        type: bool
        default: true
        description: Whether the controller reaches the hosts' services through SSH, so that it needs no other port.
      platform_container_networks:
        type: str
        default: 198.19.0.0/17
        description:
          - Pool in CIDR form from which the Docker bridge networks on each host take their addresses.
          - Must not overlap with any network that the hosts, their clients or the operators use.
      platform_registry:
        type: str
        default: The address of the first host in the group registry, port 5000
        description: Image registry from which the hosts pull, as C(host:port).
      platform_registry_username:
        type: str
        default: platform
        description: User name at the image registry.
      platform_registry_password:
        type: str
        no_log: true
        description:
          - Password at the image registry, at least 16 characters.
          - Required if O(platform_registry) is not empty.
      platform_images:
        type: dict
        default: {}
        description:
          - Images of the platform by name, each as C(host:port/name@sha256:<64 hexadecimal digits>).
          - The names are C(minio), C(redis), C(mongodb), C(neo4j), C(api), C(pipeline), C(frontend), C(haproxy) and C(keepalived).
      platform_allow_unpinned_images:
        type: bool
        default: false
        description:
          - Whether images in O(platform_images) may be named by tag instead of digest.
          - A tag can be moved, so that two hosts run different code under one name and a rollback is unreliable. For experiments only.
      platform_pki_dir:
        type: path
        default: "{{ lookup('novacorrente.platform.state', 'pki') }}"
        description: Directory on the controller with the private CA and the certificates that it has issued (C(docs/reference/state.md)).
      platform_verified_backup:
        type: path
        default: "{{ lookup('novacorrente.platform.state', 'verified_backup') }}"
        description: File on the controller in which playbooks/restore_drill.yml writes down which backup was verified by a restore.
      platform_state_hosts:
        type: list
        elements: str
        default: The lock hosts
        description: Hosts that keep an encrypted copy of the CA and of the record of verified backups, so that a job needs no lasting directory. One or three.
      platform_make_missing:
        type: bool
        default: false
        description:
          - Whether C(site.yml) first adds the missing secrets to the vault, and builds and locks the images.
          - It never replaces a secret. It leaves the images alone if the inventory sets C(platform_images) itself.
      platform_presets:
        type: bool
        default: true
        description:
          - Whether the groups C(api), C(frontend), C(worker) and C(scheduler) run the example application.
          - Otherwise they are groups like any other, which your own applications can name in C(hosts).
      platform_inventory_source:
        type: str
        default: ""
        description: The inventory's hosts file in the project, for jobs whose own inventory is generated. The job templates of C(playbooks/awx.yml) set it.
      platform_ca_passphrase:
        type: str
        required: true
        no_log: true
        description: Passphrase that encrypts the private CA's key on the controller, at least 24 characters.
      platform_ca_certificate:
        type: str
        default: The content of ca.crt in platform_pki_dir
        description: Certificate of the private CA as PEM text.
      platform_leaf_certificate:
        type: str
        default: The host's certificate for the tier that is being converged, made by the role tls
        description: Certificate of this host for the tier in C(tier), with its chain, as PEM text. Empty until it has been issued.
      platform_leaf_key:
        type: str
        no_log: true
        default: The key of platform_leaf_certificate, opened with platform_ca_passphrase
        description: Private key of O(platform_leaf_certificate) as PEM text. Empty until it has been made.
      platform_update_policies:
        type: dict
        default: {}
        description: >-
          For C(update.yml), the policy by name of C(platform_images). Accepted is C(patch), which is the default,
          C(digest), C(minor) or C(none).
      platform_update_outages:
        type: list
        elements: str
        default: []
        description: The tiers and applications that C(update.yml) may interrupt. Without that, their update waits.
      platform_update_wait_days:
        type: int
        default: 0
        description: C(update.yml) takes only images that were built at least this many days ago, from 0 to 365.
      platform_accept_risks:
        type: list
        elements: str
        default: []
        description:
          - Codes of findings (docs/validation.md) that the operator accepts. Their errors become warnings.
          - Only codes that are marked as acceptable there may be named.
      platform_minimum_disk_gib:
        type: float
        default: 5
        description: Free space in GiB that must be left on the file systems of O(platform_root) and of Docker.
      platform_minimum_inodes:
        type: int
        default: 100000
        description: Free inodes that must be left on the same file systems.
      platform_host_cpus:
        type: int
        default: 0
        description: The host's processors, as C(nproc) counts them. PostgreSQL's parallel workers follow it. 0 is unknown.
      platform_host_ipv6:
        type: bool
        default: false
        description: Whether the host has an IPv6 address, as C(init) has found. The default of C(edge_ipv6) follows it.
      platform_host_memory_mib:
        type: int
        default: 0
        description: The host's total memory, as C(free -m) shows it. The default memory limits follow it. 0 is unknown, which gives the full limits.
      platform_memory_reserve_mib:
        type: int
        default: 384
        description: Memory in MiB that a host keeps for its operating system and Docker, beside the limits of the platform's containers.
      platform_clock_tolerance:
        type: float
        default: 5
        description: Seconds by which a host's clock may differ from the controller's before a run is refused.
      platform_secure_logging:
        type: bool
        default: true
        description: Whether tasks that handle secrets keep their output out of logs. Only to be switched off on a throw-away platform.
      platform_fast_path:
        type: bool
        default: true
        description: >-
          Whether C(site.yml) skips the hosts and tiers whose inputs and live state are as the last successful run left them. With V(false) it compares
          every file.
      platform_module_cache:
        type: bool
        default: true
        description: Whether rollouts run their modules from a copy on each host, in C(~root/.ansible/novacorrente). With V(false) each call sends its module.
      platform_job_timeout:
        type: int
        default: 1800
        description: Seconds after which a run of the pipeline is given up, whoever asked for it (scheduler, API, command).
      platform_job_retries:
        type: int
        default: 3
        description: How often a failed run of the pipeline is tried again, whoever asked for it.
      platform_logins:
        type: str
        default: a
        choices: [a, b]
        description: >-
          Which of two sets of names tiers log in with to MongoDB, Neo4j and MinIO: C(api), C(pipeline) and C(applier), or the same with C(_b). New
          passwords under the other names leave the old ones valid until all members have changed. See C(inventories/README.md).
      platform_other_logins:
        type: str
        default: kept
        choices: [kept, removed]
        description: >-
          V(removed) ends the logins of the other set of O(platform_logins), in a run of C(site.yml) that changes no member. For the command line.
      platform_alert_smtp_host:
        type: str
        default: ""
        description: Mail server for alerts about runs that failed (worker) or were missed (scheduler), and for news of rollouts. Empty sends no mail.
      platform_alert_smtp_port:
        type: int
        default: 587
        description: Port of the mail server.
      platform_alert_smtp_security:
        type: str
        default: starttls
        choices:
          - starttls
          - tls
          - none
        description: How the connection to the mail server is secured. Alertmanager can do V(tls), from the first byte on, with port 465 only.
      platform_alert_smtp_username:
        type: str
        default: ""
        description: User at the mail server.
      platform_alert_smtp_password:
        type: str
        default: ""
        no_log: true
        description: Password at the mail server.
      platform_alert_email_from:
        type: str
        default: "pipeline@{{ platform_domain }}"
        description: Sender of alerts.
      platform_alert_email_to:
        type: list
        elements: str
        default: []
        description: Recipients of alerts.
      platform_alert_webhook_url:
        type: str
        default: ""
        no_log: true
        description: Slack-compatible webhook for alerts and news of rollouts; the address is itself a secret. Empty sends none.
      platform_prometheus_url:
        type: str
        default: The first host in the group prometheus, port 9090
        description: Prometheus that the gate of a canary asks, as C(https://host:port). Empty if nothing is measured.
      platform_alertmanager_urls:
        type: list
        elements: str
        default: Each host in the group prometheus, port 9093
        description: Alertmanagers in which a rollout silences the member being updated, each as C(https://host:port). Empty for none.
      platform_prometheus_username:
        type: str
        default: platform
        description: User at Prometheus and Alertmanager.
      platform_prometheus_password:
        type: str
        default: "{{ prometheus_password | default('') }}"
        no_log: true
        description: Password at Prometheus and Alertmanager.
      platform_restart:
        type: str
        default: ""
        description: A tier or application whose members are restarted, one after the other, even if nothing about them changed. For the command line.
      platform_observability:
        type: bool
        default: false
        description: The default of the six switches below. Set them in C(group_vars/all). All but O(platform_traces) need the group C(prometheus).
      platform_small_monitoring:
        type: bool
        default: false
        description:
          - Monitoring for a platform of one host. It needs the group C(prometheus).
          - Turns on the entry page and O(platform_self_healing).
          - Prometheus stores fewer metrics, and its memory
            counts as part of O(platform_memory_reserve_mib).
      platform_uptime:
        type: bool
        description: Measures each application through the edge, with burn-rate alerts and monthly reports. By default O(platform_observability).
      platform_self_healing:
        type: bool
        description: Restarts containers that stay unhealthy. By default O(platform_observability).
      platform_service_metrics:
        type: bool
        description: Collects metrics of the databases, nginx, the pipeline, containers and hosts. By default O(platform_observability).
      platform_dashboards:
        type: bool
        description: Provides the overview page and the dashboards for Grafana. By default O(platform_observability).
      platform_central_logs:
        type: bool
        description: Sends the logs of hosts and containers, and the audit trail, to the Prometheus hosts. By default O(platform_observability).
      platform_traces:
        type: bool
        description: Gives applications the C(OTEL_*) variables. A change rolls all applications. By default O(platform_observability).
      platform_traces_endpoint:
        type: str
        default: ""
        description: Base URL of your OTLP/HTTP receiver. Without it spans go to the platform's trace store, if that runs.
      platform_traces_ratio:
        type: float
        default: 1.0
        description: Share of new traces that are recorded, from 0 to 1.
      platform_scrape_seconds:
        type: int
        description: Seconds between two scrapes of Prometheus, and between two checks of a canary. By default 5, or 15 with O(platform_small_monitoring).
      platform_light_idle:
        type: bool
        description:
          - Uses less processor time and memory while idle.
          - By default it is on for up to three hosts. State it before you add a fourth.
          - The engine checks most containers every four minutes, and the healer asks their ports in between.
          - Changing it restarts the edge, PostgreSQL and Redis, and releases the applications again.
      platform_health_check_factor:
        type: int
        default: 1
        description: >-
          Multiplies the intervals and timeouts of the containers' health checks, from 1 to 60. Each check starts a process, so raise it on a host with a
          very slow processor. A change restarts the members.
      platform_canary_seconds:
        type: int
        default: 60
        description: Seconds that the first new member of an application has to do well before the others follow, or on one host before the old release stops.
      platform_canary_requests:
        type: int
        default: 20
        description: >-
          Requests of visitors after which an application's canary may end early. V(0) makes all gates and canaries
          take their full time, one member at a time.
      platform_canary_patience:
        type: int
        default: 300
        description: >-
          Extra seconds that a rollout waits for a canary with too little data, such as one without requests. Then it stops for you to decide, and rolls
          nothing back. By the default metrics, one that is known to do worse than the others for three minutes is rolled back.
      platform_canary_metrics:
        type: dict
        default: {}
        description: >-
          For a preset or a tier of your own, the metrics that compare a canary with the members that are not updated
          yet: the option C(metrics) of the module C(prometheus_gate), by the label C(instance). Otherwise an
          application is compared by its answers, and a tier has its gate alone.
