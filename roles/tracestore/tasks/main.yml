---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provide Java
  when: >-
    ansible_facts.ansible_local.platform.packages | default([])
    | intersect(['default-jre-headless', 'openjdk-21-jre-headless']) | length == 0
  block:
    - name: Make the directory that its package needs, and a minimal system lacks
      ansible.builtin.file: {path: /usr/share/man/man1, state: directory, mode: "0755"}

    - name: Install Java
      novacorrente.platform._packages:
        names: [default-jre-headless]

- name: Make the user of the receiver
  ansible.builtin.user:
    {name: platform-traces, system: true, home: /nonexistent, create_home: false, shell: /usr/sbin/nologin}
  register: __tracestore_account

- name: Write the services of Zipkin and its receiver and keep them running
  novacorrente.platform.files:
    group: "{{ 'root' if ansible_check_mode and __tracestore_account is changed else 'platform-traces' }}"
    modes: {etc/platform-tracereceiver/tls.key: "0640"}
    extra_files:
      - {path: "{{ __tracestore_start }}", src: "{{ role_path }}/../logsearch/files/start_from_image.sh"}
    reactions:
      - paths: [/platform-tracestore]
        command: [/bin/sh, "/{{ __tracestore_start }}",
                  platform-tracestore, "{{ platform_images.tracestore }}", /zipkin/BOOT-INF]
        holds: [/bin/sh, -c, "{{ __tracestore_runs }}", platform-tracestore.service]
      - paths: [/platform-tracereceiver\.service]
        command: [/bin/sh, "/{{ __tracestore_start }}",
                  platform-tracereceiver, "{{ platform_images.tracereceiver }}", /otelcol]
        holds: [/bin/sh, -c, "{{ __tracestore_runs }}", platform-tracereceiver.service]
      - paths: [^/etc/platform-tracereceiver/]
        command: [systemctl, try-restart, platform-tracereceiver.service]
  # Where the CA's key is lost, there is no certificate before the CA has been replaced.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode
