---
# SPDX-License-Identifier: GPL-3.0-or-later
# A load balancer uses a new edge only after some of its health checks. Let's Encrypt would find no site before that.
# The controller asks, since many load balancers do not let a host reach itself through them.
- name: Wait until the load balancer leads to the edge
  ansible.builtin.uri:
    url: "{{ probe_url | novacorrente.platform._reachable(__platform_tunnel) }}"
    status_code: [200, 308]
    follow_redirects: none
    # The request has no secret, and the site may have no public certificate yet.
    validate_certs: false
    use_proxy: false
    timeout: 3
  delegate_to: localhost
  become: false
  vars:
    ansible_become: false
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __probe_retries: "{{ edge_load_balancer_seconds | default(30) | int // 2 }}"
  loop: ["http://{{ platform_vip }}/.platform/edge", "https://{{ platform_vip }}/.platform/edge"]
  loop_control: {loop_var: probe_url}
  register: __probe_balancer
  # A task that has used up its retries fails, whatever failed_when says.
  until: __probe_balancer.status | default(0) in [200, 308] or __probe_balancer.attempts > __probe_retries
  retries: "{{ __probe_retries | int + 1 }}"
  delay: 2
  failed_when: false

- name: Note the addresses that do not lead to the edge
  ansible.builtin.set_fact:
    __probe_unreached: "{{ __probe_balancer.results | rejectattr('status', 'in', [200, 308]) | map(attribute='probe_url') }}"

- name: Warn of a load balancer that does not lead to the edge
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ __probe_unreached | join(' and ') }}: the load balancer does not lead to the edge. Compare its ports,
      its health check and its PROXY protocol with docs/guides/domains.md#a-load-balancer, check edge_load_balancer_networks, and
      deploy again.
  when: __probe_unreached | length > 0
