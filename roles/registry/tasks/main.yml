---
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: __registry_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Install the registry
  novacorrente.platform._packages:
    names: [docker-registry]
  register: __registry_installed
  when: "'docker-registry' not in __registry_local.packages | default([])"

# The key and the password file belong to the registry's user, all else to root: a service must not be able to change its own settings. A certificate lies
# with its key, so that no run can end between the two.
- name: Write the registry's secrets and configuration, and keep it running
  novacorrente.platform.files:
    before:
      - name: registry-private
        tree: private
        owner: "{{ __registry_user }}"
        group: "{{ __registry_user }}"
        mode: "0400"
        absent: "{{ [] if __platform_registries else ['/etc/platform-registry-copy.json'] }}"
        reactions:
          - paths: [^/etc/docker/registry/]
            command: "{{ __registry_reload }}"
    directories:
      - path: "{{ registry_directory }}"
        owner: "{{ __registry_user }}"
        mode: "0750"
    reactions:
      - paths: [^/etc/docker/registry/, ^/etc/systemd/system/]
        command: "{{ __registry_reload }}"
      - paths: []
        command: "{{ __platform_start + ['docker-registry.service'] }}"
        holds: "{{ __platform_are_running + ['docker-registry.service'] }}"

- name: Push the images that the registry lacks
  ansible.builtin.import_tasks: push.yml

# After the push, so that the first copy finds the images.
- name: Copy images from the other registries by a timer
  novacorrente.platform.files:
    name: registry-copy
    tree: copy
    program: registry_copy
    reactions:
      - paths: [^/etc/systemd/]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0",
                  platform-registry-copy.timer]
        holds: [systemctl, is-enabled, --quiet, platform-registry-copy.timer]
  when: __platform_registries | length > 0
