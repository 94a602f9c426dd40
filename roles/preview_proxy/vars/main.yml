---
# SPDX-License-Identifier: GPL-3.0-or-later
__preview_proxy_image: "{{ platform_images.frontend | default(platform_images.nginx, true) }}"
__preview_proxy_port: "{{ __platform_catalog.preview_proxy.backend.port }}"
# The user of the gateways, whose sockets only it can open.
__preview_proxy_user: "10100"
