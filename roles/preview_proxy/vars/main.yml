---
# SPDX-License-Identifier: GPL-3.0-or-later
__preview_proxy_image: "{{ __platform_nginx_image }}"
# As in its descriptor, plugins/plugin_utils/_apps/preview_proxy.py.
__preview_proxy_port: 8441
# The user of the gateways, whose sockets only it can open.
__preview_proxy_user: "10100"
