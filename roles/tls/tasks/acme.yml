---
# On the edge hosts, after renewal.yml has stored the settings and the edge answers on port 80.
- name: Install the ACME client
  ansible.builtin.apt:
    name: "{{ __tls_acme_packages }}"
    state: present
    install_recommends: false
    cache_valid_time: 86400
    lock_timeout: 120
  become: true
  when: __tls_orders and __tls_acme_packages is not subset(ansible_facts.ansible_local.platform.packages | default([]))

- name: Order the public certificates that are due
  novacorrente.platform.certificate_renewal:
    order: true
  become: true
  register: tls_public
  when: __tls_orders
