---
# SPDX-License-Identifier: GPL-3.0-or-later
# Proposes `edge_waf_exclusions` from what the web application firewall has logged. It changes nothing on the hosts.
#   ansible-playbook playbooks/waf_exclusions.yml -i inventories/prod
# It reads the log of nginx's container, which begins again when the edge restarts, and uses the last 50,000 lines about matches on each host.
#
# Options:
# - `waf_exclusions_file`: also write the proposals to this file on the controller. Give an absolute path.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Propose exclusions of the web application firewall
  hosts: edge
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # In both kinds of lines, the eighth field between quotes is the request's ID.
    - name: Read the matches and their requests from the log
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: |
          set -euo pipefail
          docker inspect --format '{% raw %}{{.Id}}{% endraw %}' edge-nginx-1 >/dev/null
          awk -F '"' 'pass == 1 { if ($2 == "waf") matched[$8] = 1; next } $8 in matched' \
            pass=1 <(docker logs edge-nginx-1 2>/dev/null) pass=2 <(docker logs edge-nginx-1 2>/dev/null) | tail -n 50000
      become: true
      register: edge_log
      changed_when: false
      check_mode: false

    - name: Work out the exclusions # noqa: run-once[task]
      novacorrente.platform._edge_exclusions:
        logs: "{{ ansible_play_hosts | map('extract', hostvars, ['edge_log', 'stdout']) }}"
      register: edge_proposed
      run_once: true

    - name: Show the proposals # noqa: run-once[task]
      ansible.builtin.debug:
        msg: "{{ edge_proposed.yaml if edge_proposed.exclusions else 'The log has no accepted request that the mode block would have refused.' }}"
      run_once: true

    - name: Write the proposals to a file # noqa: run-once[task]
      ansible.builtin.copy:
        content: "{{ edge_proposed.yaml }}"
        dest: "{{ waf_exclusions_file }}"
        mode: "0644"
      delegate_to: localhost
      vars: {ansible_become: false}
      run_once: true
      when: waf_exclusions_file is defined
