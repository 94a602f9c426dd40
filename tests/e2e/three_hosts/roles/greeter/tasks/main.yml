---
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: greeter
    root: "{{ platform_root }}"
    owner: "10090"
    images: ["{{ platform_images.haproxy }}"]
    # A renewed certificate needs no restart.
    reload: [{service: greeter, signal: USR2}]
  register: greeter_release
