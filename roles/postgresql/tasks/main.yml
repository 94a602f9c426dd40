---
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: postgresql
    root: "{{ platform_root }}"
    owner: "{{ __postgresql_uid }}"
    directories:
      - {path: "{{ __postgresql_root }}/data/server", mode: "0700"}
      - {path: "{{ __postgresql_root }}/data/etcd", mode: "0700"}
    images: ["{{ postgresql_image }}"]
    validate:
      - service: server
        command: [python3, -B, /etc/platform/check_release.py]
    # etcd and the exporter read their certificates for each connection.
    reload:
      - {service: server, signal: HUP}
      - {service: transaction, signal: HUP}
      - {service: session, signal: HUP}
      - service: router
        command: [python3, -B, /etc/platform/reload_router.py]
    hints:
      "Waiting for .* to answer": An empty member starts only when the others answer, see docs/runbooks/postgresql-recovery.md.
  register: postgresql_release

# A dry run has not pulled the image.
- name: Check the image
  when: not ansible_check_mode
  block:
    - name: Check that the image has the extensions of the databases
      novacorrente.platform._postgresql_image:
        image: "{{ postgresql_image }}"
        directory: "{{ __postgresql_root }}"
        address: "{{ __postgresql_addresses[inventory_hostname] }}:{{ __postgresql_ports.server }}"
        extensions: >-
          {{ (postgresql_accounts | rejectattr('state', 'defined') | list
              + postgresql_accounts | selectattr('state', 'defined') | rejectattr('state', 'eq', 'absent') | list
              + query('novacorrente.platform.app_accounts', 'postgresql'))
             | selectattr('extensions', 'defined') | map(attribute='extensions') | flatten }}
  rescue:
    # The plan would roll out every member that has a staged release.
    - name: Forget the staged release
      ansible.builtin.set_fact:
        postgresql_release: {}

    - name: Refuse the image
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg }}"
