---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: preview_proxy
    root: "{{ platform_root }}"
    owner: "{{ __preview_proxy_user }}"
    images: ["{{ __preview_proxy_image }}"]
    reload: [{service: nginx, signal: HUP}]
  register: preview_proxy_release
