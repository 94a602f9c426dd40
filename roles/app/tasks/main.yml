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
    # Whatever user the image has, it is in the owner's group.
    directories: "{{ [platform_root ~ '/' ~ tier ~ '/data/'] | product(__app_settings.volumes) | map('join') | map('community.general.dict_kv', 'path')
      | map('combine', {'mode': '2770'}) | list }}"
    reload: "{{ [{'service': 'proxy', 'command': ['/.platform/busybox', 'sh', '/etc/platform/certificate.sh']}] if __app_settings.kind == 'web' else [] }}"
  register: __app_staged

# Applications share this role, and the name after `register` cannot be a variable.
- name: Hand the result to the rollout
  ansible.builtin.set_fact:
    "{{ __app_tier.prefix }}_release": "{{ __app_staged }}"
