---
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: __registry_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Install the registry
  ansible.builtin.apt:
    name: [docker-registry]
    state: present
    install_recommends: false
    cache_valid_time: 86400
    lock_timeout: 120
  register: __registry_installed
  when: "'docker-registry' not in __registry_local.packages | default([])"

# The key and the password file belong to the registry's user, all else to root: a service must not be able to change its own settings. A certificate lies
# with its key, so that no run can end between the two.
- name: Write the registry's secrets
  novacorrente.platform.files:
    name: registry-private
    tree: private
    owner: "{{ __registry_user }}"
    group: "{{ __registry_user }}"
    mode: "0400"
    reactions:
      - paths: [^/etc/docker/registry/]
        command: "{{ __registry_reload }}"

- name: Write the registry's configuration
  novacorrente.platform.files:
    directories:
      - path: "{{ registry_directory }}"
        owner: "{{ __registry_user }}"
        mode: "0750"
    reactions:
      - paths: [^/etc/docker/registry/, ^/etc/systemd/system/]
        command: "{{ __registry_reload }}"

- name: Keep the registry running
  ansible.builtin.systemd_service:
    name: docker-registry.service
    enabled: true
    state: started
  when:
    - "'docker-registry.service' not in __registry_local.services | default([])"
    # A dry run on a bare host has not installed it.
    - not (ansible_check_mode and __registry_installed is changed)

- name: Push the images that the registry lacks
  ansible.builtin.import_tasks: push.yml
