---
# On each host: Prometheus learns from it how full the disks are, and what is written to /var/lib/platform-*/metrics/*.prom.
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: __prometheus_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Install the exporter
  novacorrente.platform._packages:
    names: "{{ __prometheus_missing_exporters }}"
  register: __prometheus_installed
  when: __prometheus_missing_exporters | length > 0

# It listens on all addresses. Where the package was there before, its service is somebody's own.
- name: Stop the service that came with the package
  ansible.builtin.systemd_service:
    name: "{{ item }}.service"
    enabled: false
    state: stopped
  loop: "{{ __prometheus_missing_exporters }}"
  when:
    - __prometheus_installed is changed and not ansible_check_mode
    - ('Setting up ' ~ item) in __prometheus_installed.stdout

# Certificates and passwords are read anew for each connection. Where the CA's key is lost there is no certificate before the CA has been replaced.
- name: Write the exporter's secrets and service, and keep it running
  novacorrente.platform.files:
    before:
      - name: exporter-private
        tree: exporter-private
        owner: "{{ __prometheus_user }}"
        group: "{{ __prometheus_user }}"
        mode: "0400"
    name: exporter
    tree: exporter
    # By this the package's own service once showed how the backups are.
    absent: "{{ ['/etc/systemd/system/prometheus-node-exporter.service.d/60-platform.conf'] + __prometheus_off_files }}"
    reactions:
      # A part that has been turned off.
      - paths: ["/platform-(watch-|shipper|logstore|logsearch|trace)"]
        command: [/bin/sh, -c, "{{ __prometheus_off_command }}"]
      - paths: [^/etc/systemd/system/]
        command: [systemctl, daemon-reload]
      - paths: [/prometheus-node-exporter\.service\.d/]
        command: [/bin/sh, -c, "systemctl disable --now prometheus-node-exporter.service && rm -rf /etc/platform-backup/metrics"]
      - paths: [/platform-exporter\.service$]
        command: [/bin/sh, -c, "systemctl enable platform-exporter.service && systemctl restart platform-exporter.service"]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet platform-exporter.service && systemctl is-active --quiet platform-exporter.service"]
  when: platform_leaf_certificate | length > 0 or ansible_check_mode

- name: Provide the parts of monitoring that are on
  ansible.builtin.include_tasks: agents.yml
  when: __prometheus_on.values() is any
