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
  # Arguments hold a secret, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform.registry_images:
    registry: "{{ platform_registry }}"
    username: "{{ platform_registry_username }}"
    password: "{{ platform_registry_password }}"
    ca_certificate: "{{ platform_ca_certificate | default(omit, true) }}"
    images: "{{ registry_images }}"
    source_authfile: "{{ registry_source_authfile | default(omit, true) }}"
    skopeo: "{{ registry_skopeo }}"
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  run_once: true
  become: false
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  when: registry_images | length > 0
