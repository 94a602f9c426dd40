---
# After close.yml, which ends a run that has failed. Without the record the next run only takes longer.
- name: Record what the run has converged
  hosts: "{{ lookup('novacorrente.platform.hosts', 'unrecorded') }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  tasks:
    - name: Record the inputs and the state of the host
      novacorrente.platform.converged:
        inputs: "{{ fast_path.record[inventory_hostname] }}"
        root: "{{ platform_root | default('/srv/platform') }}"
      failed_when: false
