---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the project and lock its images
  novacorrente.platform._project:
    directory: "{{ init_directory }}"
    lock_images: "{{ init_lock_images }}"
    answers:
      hosts: "{{ init_hosts }}"
      domain: "{{ init_domain }}"
      image: "{{ init_image }}"
      port: "{{ init_port }}"
      services: "{{ init_services }}"
      backup_url: "{{ init_backup_url }}"
      backup_access_key: "{{ init_backup_access_key or lookup('ansible.builtin.env', 'PLATFORM_BACKUP_ACCESS_KEY') }}"
      backup_secret_key: "{{ init_backup_secret_key or lookup('ansible.builtin.env', 'PLATFORM_BACKUP_SECRET_KEY') }}"
      backup_region: "{{ init_backup_region }}"
      alert_chat: "{{ init_alert_chat or lookup('ansible.builtin.env', 'PLATFORM_ALERT_CHAT') }}"
      vip: "{{ init_vip }}"
      operations_networks: "{{ init_operations_networks }}"
      user: "{{ init_user }}"
      profile: "{{ init_profile }}"
      name: "{{ init_name }}"
      environment: "{{ init_environment }}"
      app: "{{ init_app }}"
      secret_store: "{{ init_secret_store }}"
      age_recipient: "{{ init_age_recipient }}"
      push_to: "{{ init_push_to }}"
      sources: "{{ init_sources }}"
      architecture: "{{ init_architecture }}"
      inspect_hosts: "{{ init_inspect_hosts }}"
      acme_directory: "{{ init_acme_directory }}"
      acme_email: "{{ init_acme_email }}"
      acme_ca_path: "{{ init_acme_ca_path }}"
      minimal: "{{ init_minimal }}"
      extras: "{{ init_extras }}"
      collection_url: "{{ init_collection_url }}"
      collection_version: "{{ init_collection_version }}"
  register: __init_project

- name: Say what to do next
  ansible.builtin.debug:
    msg: "{{ __init_next.splitlines() }}"
  vars:
    __init_next: |
      Files written: {{ __init_project.written | length }}.
      {% if __init_project.kept %}
      These files were there with other content, and are unchanged: {{ __init_project.kept | join(', ') }}.
      {% endif %}
      {% if __init_project.password_file %}
      Keep a copy of {{ __init_project.password_file }}. Without it neither the secrets nor the backups can be read.
      {% endif %}
      {% for note in __init_project.notes %}
      {{ note }}
      {% endfor %}
      {% if __init_before_import | default(false) %}
      The services of the Compose file are imported next.
      {% elif __init_by_command | default(false) %}
      Next, in the project's directory:
        corrente -e {{ __init_project.inventory | basename }} deploy
      {% else %}
      Next, in the project's directory:
      {% if not __init_project.locked %}
        ansible-playbook {{ 'novacorrente.platform.images' if init_minimal | bool else 'playbooks/images.yml' }} -i {{ __init_project.inventory }}
      {% endif %}
        ansible-playbook {{ 'novacorrente.platform.site' if 'site.yml' in __init_project.kept else 'site.yml' }} -i {{ __init_project.inventory }}
      {% endif %}
