---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask the gate of the proxy
  novacorrente.platform.container_gate: {tier: preview_proxy}
  register: preview_proxy_gate
