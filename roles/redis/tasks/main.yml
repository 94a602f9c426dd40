---
- name: Read which accounts of removed applications stay
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  when: "'ansible_local' not in ansible_facts"

- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: redis
    root: "{{ platform_root }}"
    owner: "{{ redis_uid }}"
    directories:
      - path: "{{ redis_root }}/data/cache"
      - path: "{{ redis_root }}/data/queue"
      - path: "{{ redis_root }}/data/sentinel"
    images: ["{{ redis_image }}"]
    reload:
      - service: cache
        command: [/bin/sh, /etc/platform/reload.sh, cache]
      - service: queue
        command: [/bin/sh, /etc/platform/reload.sh, queue]
      - service: sentinel
        command: [/bin/sh, /etc/platform/reload.sh, sentinel]
  register: redis_release
