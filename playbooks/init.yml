---
# SPDX-License-Identifier: GPL-3.0-or-later
# Writes a project into the current directory: an inventory, its secrets, `ansible.cfg`, playbooks and workflows.
# It never replaces a file. It reads each host's size and address, and replaces a root login by a user with sudo.
#   ansible-playbook novacorrente.platform.init
#   ansible-playbook novacorrente.platform.init -e @answers.yml
#   ansible-playbook novacorrente.platform.init -e init_minimal=true
# With `init_minimal` it leaves out the workflows and the playbooks for AWX.
# It asks for the answers that `-e` does not give. `roles/init/README.md` lists all of them.
- name: Write a project
  hosts: "{{ lookup('novacorrente.platform._hosts', 'controller') }}"
  connection: local
  gather_facts: false
  become: false
  vars_prompt:
    - name: init_hosts  # noqa no-prompting -- each question has a variable, and none is asked without a terminal
      prompt: SSH login of each host, such as root@203.0.113.5, separated by commas
      default: ""
      private: false
      unsafe: true
    - name: init_vip
      prompt: Free address that can move between the hosts (blank if you have none)
      default: ""
      private: false
      unsafe: true
    - name: init_domain
      prompt: Public host name
      default: ""
      private: false
      unsafe: true
    - name: init_image
      prompt: Image of your application, or build:. for the Dockerfile here
      default: ""
      private: false
      unsafe: true
    - name: init_port
      prompt: Its HTTP port
      default: "8080"
      private: false
      unsafe: true
    - name: init_services
      prompt: "Data services: any of postgresql, mongodb, redis, neo4j, minio"
      default: ""
      private: false
      unsafe: true
  # These questions depend on other answers, which vars_prompt cannot express.
  pre_tasks:
    - name: Ask where to copy the backups
      ansible.builtin.import_role:
        name: novacorrente.platform.init
        tasks_from: ask_backup.yml

    - name: Ask where to send alerts
      ansible.builtin.import_role:
        name: novacorrente.platform.init
        tasks_from: ask_alerts.yml
  roles:
    - role: novacorrente.platform.init
