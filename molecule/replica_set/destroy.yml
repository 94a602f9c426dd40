---
- name: Remove three hosts and their inventory
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Run the lab's step
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, harness, remove-replica-set]
        chdir: "{{ playbook_dir }}/../.."
      environment:
        PYTHONPATH: tests/e2e:tests/standins
      changed_when: true
