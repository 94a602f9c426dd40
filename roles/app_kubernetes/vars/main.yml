---
# SPDX-License-Identifier: GPL-3.0-or-later
# The templates of the role app read this name.
__app_settings: "{{ lookup('novacorrente.platform._app', tier) }}"  # noqa var-naming[no-role-prefix]
__app_kubernetes_templates: "{{ role_path | dirname }}/app/templates"
__app_kubernetes_proxy_image: "{{ app_proxy_image | default(platform_images.haproxy | default('')) }}"
__app_kubernetes_proxy_files:
  proxy.cfg: "{{ lookup('ansible.builtin.template', __app_kubernetes_templates ~ '/release/config/proxy/proxy.cfg.j2') | default('', true) }}"
  inbound.cfg: "{{ lookup('ansible.builtin.template', __app_kubernetes_templates ~ '/release/config/proxy/inbound.cfg.j2') | default('', true) }}"
  proxy.lua: "{{ lookup('ansible.builtin.file', __app_kubernetes_templates ~ '/release/config/proxy/proxy.lua') }}"
  cut_sessions.lua: "{{ lookup('ansible.builtin.file', __app_kubernetes_templates ~ '/release/config/proxy/cut_sessions.lua') }}"
__app_kubernetes_certificate: "{{ lookup('ansible.builtin.template', __app_kubernetes_templates ~ '/live/tls/private/proxy.pem.j2') }}"
__app_kubernetes_restarted: "{{ rollout.run | default('now') if tier == platform_restart else '' }}"
