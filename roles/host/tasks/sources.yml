---
# SPDX-License-Identifier: GPL-3.0-or-later
# What comes before the first package. site.yml does it ahead of main.yml on a new host.
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, virtual, env, local]
  # As the user who connects: only his environment tells where the connection comes from.
  become: false
  vars:
    ansible_become: false
  when: __host_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Load what differs between distributions
  ansible.builtin.include_vars: "{{ lookup('ansible.builtin.first_found', __host_vars_files) }}"
  vars:
    __host_vars_files:
      files:
        - "{{ ansible_facts.distribution }}_{{ ansible_facts.distribution_major_version }}.yml"
        - "{{ ansible_facts.os_family }}.yml"
      paths: ["{{ role_path }}/vars"]

- name: Make sure that nobody locks himself out
  ansible.builtin.assert:
    that:
      - __host_login != 'root'
      - not (ansible_password | default(ansible_ssh_pass | default(false)))
      - __host_client == '' or __host_client | novacorrente.platform._in_networks(__host_ssh_networks)
      - __host_port == '' or __host_port | int == host_ssh_port | int
    fail_msg: >-
      After this run nobody may log in as root, with a password, from outside host_ssh_networks and
      platform_operations_networks ({{ __host_ssh_networks | join(', ') }}), or on another port than host_ssh_port ({{ host_ssh_port }}). This connection is
      by {{ __host_login }} from {{ __host_client or 'an unknown address' }} to port {{ __host_port or 'unknown' }}:
      make a user with a key and sudo, set ansible_user to it, have its address among the networks, and set host_ssh_port to the port that sshd listens on.
    quiet: true

# A fresh image may come without package lists, and the module fetches none in a dry run, nor within a day after their empty directory was made: no package
# would be found, neither here nor by the roles that follow. They are a cache, so a dry run leaves the host as it was.
- name: Fetch the package lists where there are none  # noqa command-instead-of-module -- the module can't look whether there are any
  ansible.builtin.command:
    cmd: apt-get update
    creates: /var/lib/apt/lists/*_Packages*
  check_mode: false
  changed_when: false
  # A host that has just started may be fetching them itself.
  retries: 5
  delay: 10
  when: not validate_asked.apt_is_ready | default(false)

# After a power cut, for instance. apt refuses to install anything until then, here and in the roles that follow.
- name: Finish what dpkg was interrupted in
  novacorrente.platform._host_work:
    state: done
    packages: unfinished
    reboot: "false"
    root: "{{ platform_root }}"
  # A host that does not tell yet may have lost power in its first run.
  when:
    - not validate_asked.apt_is_ready | default(false)
    - __host_local.dpkg_interrupted | default(__host_packages is not subset(__host_local.packages | default([])))
  register: __host_finished
  # A foreign package whose script always fails is no reason to leave the host out. Where something has to be installed, apt says the same below.
  ignore_errors: true

- name: Provide the packages that Debian 12 lacks
  ansible.builtin.include_tasks: borrow.yml
  when: __host_borrows
