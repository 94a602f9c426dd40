---
# SPDX-License-Identifier: GPL-3.0-or-later
# Says what remove_apps.yml will remove from clusters, and keeps it in the fact `app_kubernetes_left`. Firewalls stay open for those pods until then.
# The play has no hosts unless the inventory or the hosts know a cluster.
- name: Ask the clusters which applications they have
  hosts: "{{ 'nobody' if tier | default('') else lookup('novacorrente.platform.hosts', 'clusters') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: List the applications that the inventory no longer has there
      novacorrente.platform.kubernetes_release: {state: leftovers, cluster: "{{ item }}"}
      loop: "{{ lookup('novacorrente.platform.rollout', 'clusters') }}"
      register: __cluster_asked

    - name: Refuse settings that would hide data
      ansible.builtin.fail:
        msg: Nothing was changed. {{ __cluster_refusals | join(' ') }}
      when: __cluster_refusals | length > 0
      vars:
        __cluster_refusals: "{{ __cluster_asked.results | map(attribute='refusals') | flatten }}"

    - name: Note the applications, and those to remove
      ansible.builtin.set_fact:
        app_kubernetes_running: "{{ __cluster_asked.results | items2dict(key_name='item', value_name='records') }}"
        app_kubernetes_left: "{{ __cluster_asked.results | map(attribute='leftovers') | flatten }}"

    - name: Say what is removed after the rollout
      ansible.builtin.debug:
        msg: "{{ item.name }}: removed from the cluster {{ item.cluster }}. The data stay."
      loop: "{{ app_kubernetes_left | rejectattr('warning') }}"
      loop_control: {label: "{{ item.name }}"}
