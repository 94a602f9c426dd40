---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask for a bucket
  ansible.builtin.pause:  # noqa no-prompting -- each question has a variable, and none is asked without a terminal
    prompt: S3 bucket for a copy of the backups, such as https://s3.example.org/bucket (blank for none)
  register: __init_bucket
  # hostvars has what -e gives, and no typed answer. A script that names the hosts never waits here.
  when:
    - hostvars[inventory_hostname].init_hosts is not defined
    - hostvars[inventory_hostname].init_backup_url is not defined

- name: Use the bucket
  ansible.builtin.set_fact:
    init_backup_url: "{{ __init_bucket.user_input | default(init_backup_url, true) }}"
  no_log: true

- name: Ask for the keys of the bucket
  when: init_backup_url | default('', true) is search('/')
  no_log: true
  block:
    - name: Ask for the access key
      ansible.builtin.pause:  # noqa no-prompting
        prompt: Access key
        echo: false
      register: __init_access_key
      when: not (init_backup_access_key or lookup('ansible.builtin.env', 'PLATFORM_BACKUP_ACCESS_KEY'))

    - name: Ask for the secret key
      ansible.builtin.pause:  # noqa no-prompting
        prompt: Secret key
        echo: false
      register: __init_secret_key
      when: not (init_backup_secret_key or lookup('ansible.builtin.env', 'PLATFORM_BACKUP_SECRET_KEY'))

    - name: Use the keys
      ansible.builtin.set_fact:
        init_backup_access_key: "{{ __init_access_key.user_input | default(init_backup_access_key) }}"
        init_backup_secret_key: "{{ __init_secret_key.user_input | default(init_backup_secret_key) }}"
