---
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: __prometheus_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Install Prometheus and what belongs to it
  novacorrente.platform._packages:
    names: "{{ __prometheus_packages }}"
  register: __prometheus_installed
  when: __prometheus_packages is not subset(__prometheus_local.packages | default([]))

# Secrets belong to the services' user, all else to root: a service must not be able to change its own settings. A certificate lies with its key, so that no
# run can end between the two.
- name: Write the secrets and the configuration, and keep the services running
  novacorrente.platform.files: "{{ __prometheus_app_trees.prometheus }}"

- name: Provide the reports, the dashboards and the log store
  ansible.builtin.include_tasks: servers.yml
  when: __prometheus_on.values() is any
