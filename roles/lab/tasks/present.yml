---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Make the lab's identity
  ansible.builtin.include_tasks: identity.yml
  when: not __lab_identity_complete

- name: Add the secrets that are missing
  ansible.builtin.include_tasks: secrets.yml
  when: lab_secrets is not subset(lookup('ansible.builtin.file', __lab_private ~ '/secrets', errors='ignore') | default('', true) | split)

# To whom the lab's secrets are encrypted that the backup host keeps.
- name: Make the key of the escrow
  ansible.builtin.command:
    argv: [age-keygen, "--output={{ __lab_escrow }}"]
    creates: "{{ __lab_escrow }}"

- name: Look at the engine
  community.docker.docker_host_info:
    docker_host: "{{ lab_engine }}"
    containers: true
    containers_all: true
    containers_filters:
      label: "novacorrente_lab={{ lab_name }}"
    images: true
    images_filters:
      reference: "{{ lab_image }}"
    networks: true
    networks_filters:
      name: "{{ lab_name }}"
    verbose_output: true
  register: __lab_engine
  failed_when: __lab_engine is failed or (__lab_engine.images | length == 0)

# A member that was paused for a test can't be ended: the frozen would never see the signal (cgroup v1).
- name: Unfreeze the containers of hosts to be removed
  ansible.builtin.shell:
    cmd: for state in $(grep -lx -e FROZEN -e FREEZING $(find /sys/fs/cgroup/freezer -name freezer.state)); do echo THAWED > "$state"; done
    executable: /bin/sh
  changed_when: false
  failed_when: false
  when: __lab_stale | length > 0

# One run of the client for all hosts: a module for each costs half a minute.
- name: Remove hosts that are not of this lab as it is described now
  ansible.builtin.command:
    argv: "{{ ['docker', 'rm', '--force', '--volumes'] + __lab_stale }}"
  environment:
    DOCKER_HOST: "{{ lab_engine }}"
  register: __lab_removed
  # An engine under load may report that a host did not end in time although it does; asked again, it removes it.
  until: __lab_removed is succeeded
  retries: 3
  delay: 5
  changed_when: true
  when: __lab_stale | length > 0

- name: Make the network
  ansible.builtin.include_tasks: network.yml
  when: not __lab_network_current

# The client also because docker_container can't lift the masks of /proc and /sys (systempaths=unconfined).
- name: Start hosts that are missing
  ansible.builtin.shell:
    cmd: |
      set -u
      {% for host in __lab_missing %}
      docker run --name={{ lab_name }}-{{ host }} --hostname={{ host }} --network-alias={{ host }} \
        --ip={{ __lab_prefix }}.{{ lab_hosts[host] }} --label=novacorrente_lab_host={{ host }} {{ __lab_run | map('quote') | join(' ') }} &
      pids="${pids:-} $!"
      {% endfor %}
      code=0
      for pid in $pids; do wait "$pid" || code=1; done
      exit "$code"
    executable: /bin/sh
  environment:
    DOCKER_HOST: "{{ lab_engine }}"
  changed_when: true
  when: __lab_missing | length > 0

- name: Start hosts that are stopped
  ansible.builtin.command:
    argv: "{{ ['docker', 'start'] + (__lab_stopped | map('regex_replace', '^', lab_name ~ '-') | list) }}"
  environment:
    DOCKER_HOST: "{{ lab_engine }}"
  changed_when: true
  when: __lab_stopped | length > 0

- name: Say which hosts would be removed, made and started
  ansible.builtin.debug:
    msg: {remove: "{{ __lab_stale }}", make: "{{ __lab_missing }}", start: "{{ __lab_stopped }}"}
  changed_when: true
  when: ansible_check_mode and (__lab_stale + __lab_missing + __lab_stopped) | length > 0

- name: Wait for SSH and read the host keys
  ansible.builtin.shell:
    cmd: |
      set -eu
      for host in {{ lab_hosts | map('quote') | join(' ') }}; do
        timeout {{ lab_boot_timeout }} docker exec "{{ lab_name }}-$host" sh -c '
          until [ -s /etc/ssh/ssh_host_ed25519_key.pub ] && systemctl is-active --quiet ssh; do sleep 0.2; done
          printf "%s %s\n" "$1" "$(cut -d " " -f 1,2 /etc/ssh/ssh_host_ed25519_key.pub)"' sh "$host" &
        pids="${pids:-} $!"
      done
      for pid in $pids; do wait "$pid"; done
    executable: /bin/sh
  environment:
    DOCKER_HOST: "{{ lab_engine }}"
  register: __lab_keys
  changed_when: false
  when: not ansible_check_mode and lab_hosts | length > 0

- name: Write the addresses and host keys
  ansible.builtin.copy:
    content: "{{ item.content }}"
    dest: "{{ item.path }}"
    mode: "0644"
  loop:
    - path: "{{ __lab_known_hosts }}"
      content: "{{ lookup('ansible.builtin.template', 'known_hosts.j2') }}"
    - path: "{{ lab_inventory }}/generated.yml"
      content: "{{ lookup('ansible.builtin.template', 'generated.yml.j2') }}"
  loop_control:
    label: "{{ item.path }}"
  when: not ansible_check_mode and lab_hosts | length > 0

- name: Name the hosts that were started
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: [lab_started]
    ansible_host: "{{ __lab_prefix }}.{{ lab_hosts[item] }}"
    ansible_user: "{{ lab_user }}"
    ansible_ssh_private_key_file: "{{ __lab_private }}/ssh/id_ed25519"
    ansible_ssh_common_args: "-o UserKnownHostsFile={{ __lab_known_hosts }} -o IdentitiesOnly=yes"
  loop: "{{ __lab_missing + __lab_stopped }}"
  changed_when: false
