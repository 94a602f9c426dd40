---
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: mongodb
    root: "{{ platform_root }}"
    owner: "{{ mongodb_uid }}"
    directories:
      - path: "{{ mongodb_root }}/data"
    images: ["{{ mongodb_image }}"]
    reload:
      - service: mongodb
        # On the host: the image has no client of which all images can be sure.
        host_command: [/usr/bin/python3, config/rotate-certificates.py, "{{ __platform_ip }}"]
  register: mongodb_release
