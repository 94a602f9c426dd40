---
- name: Stage the release
  novacorrente.platform.release:
    tier: demo
    root: /srv/platform-demo
    owner: "{{ demo_owner | default('10099') }}"
    images: ["{{ demo_image }}"]
    directories:
      - path: /srv/platform-demo/demo/data
    validate:
      - service: web
        command: [sh, -c, "grep -q 'setting = {{ demo_valid | default('') }}' /config/demo.conf && ! grep -q broken /live/tls/tls.crt"]
    reload:
      - service: web
        command: [touch, /tmp/reloaded]
    slots: "{{ demo_slots | default(omit) }}"
    restarted_since: "{{ demo_restarted_since | default(omit) }}"
    wait_timeout: 20
  register: demo_release
