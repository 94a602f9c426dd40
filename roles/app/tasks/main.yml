---
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: "{{ tier }}"
    root: "{{ platform_root }}"
    owner: "{{ __app_settings.owner }}"
    images: "{{ __app_release.images }}"
    files_from: __app_files
    hints: "{{ __app_hints }}"
    slots: "{{ __app_settings.slots if __app_settings.starts_first else omit }}"
    from_image: "{{ __app_release.from_image }}"
    reload: "{{ [{'service': 'proxy', 'command': ['/.platform/busybox', 'sh', '/etc/platform/certificate.sh']}] if __app_settings.kind == 'web' else [] }}"
  register: __app_staged

# Applications share this role, and the name after `register` cannot be a variable.
- name: Hand the result to the rollout
  ansible.builtin.set_fact:
    "{{ __app_tier.prefix }}_release": "{{ __app_staged }}"
