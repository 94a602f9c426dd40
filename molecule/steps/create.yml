---
- name: Start the scenario's hosts and write its inventory
  hosts: localhost
  connection: local
  gather_facts: false
  vars: {ansible_become: false}
  tasks:
    - name: Run the lab's step
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, harness.scenario, create,
               "{{ lookup('env', 'MOLECULE_SCENARIO_NAME') }}"]
        chdir: "{{ playbook_dir }}/../.."
      environment:
        PYTHONPATH: tests/e2e:tests/standins
      changed_when: true
