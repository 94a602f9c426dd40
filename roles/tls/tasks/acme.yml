---
# On the edge hosts, after renewal.yml has stored the settings and the edge answers on port 80.
- name: Install the ACME client
  novacorrente.platform._packages:
    names: "{{ __tls_acme_packages }}"
  become: true
  when: __tls_orders and __tls_acme_packages is not subset(ansible_facts.ansible_local.platform.packages | default([]))

- name: Order the public certificates that are due
  novacorrente.platform._certificate_renewal:
    order: true
  become: true
  register: tls_public
  when: __tls_orders
