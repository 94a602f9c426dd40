---
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: __prometheus_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Install Prometheus and what belongs to it
  novacorrente.platform._packages:
    names: "{{ __prometheus_packages }}"
  register: __prometheus_installed
  when: __prometheus_packages is not subset(__prometheus_local.packages | default([]))

# Secrets belong to the services' user, all else to root: a service must not be able to change its own settings. A certificate lies with its key, so that no
# run can end between the two.
- name: Write the secrets and the configuration, and keep the services running
  novacorrente.platform.files:
    before:
      - name: prometheus-private
        tree: private
        owner: "{{ __prometheus_user }}"
        group: "{{ __prometheus_user }}"
        mode: "0400"
        validate:
          etc/prometheus/platform/routing.yml: [amtool, check-config, "%s"]
        reactions:
          - paths: [/platform/routing\.yml$]
            command: [systemctl, try-reload-or-restart, prometheus-alertmanager.service]
    # It has the alerts of applications, and Prometheus does not start with a rule that it cannot read.
    validate:
      etc/prometheus/platform/rules/tiers.yml:
        [/bin/sh, -c, '! command -v promtool > /dev/null || promtool check rules --lint=none "$0"', "%s"]
    reactions:
      # The cluster reads its authorities at the start only.
      - paths: [/platform/cluster\.yml$]
        command: [/bin/sh, -c, "systemctl daemon-reload && systemctl try-restart prometheus-alertmanager.service"]
      - paths: [/platform/prometheus\.yml$, /platform/rules/]
        command: [systemctl, try-reload-or-restart, prometheus.service]
      - paths: [/platform/(probes\.yml|ca\.crt)$]
        command: [systemctl, try-reload-or-restart, prometheus-blackbox-exporter.service]
      # Certificates and passwords are read anew for each connection.
      - paths: [^/etc/systemd/system/]
        command: [/bin/sh, -c, "systemctl daemon-reload && systemctl try-restart {{ __prometheus_packages | join(' ') }}"]
      - paths: []
        command: "{{ __platform_start + __prometheus_packages }}"
        holds: "{{ __platform_are_running + __prometheus_packages }}"

- name: Provide the reports, the dashboards and the log store
  ansible.builtin.include_tasks: servers.yml
  when: __prometheus_on.values() is any
