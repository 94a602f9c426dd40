---
# SPDX-License-Identifier: GPL-3.0-or-later
# The image declares VOLUME /data. It is kept, and starts with the image's files. Each host has its own, so use a group with one host.
platform_apps:
  diary:
    image: "{{ platform_images.diary }}"
    hosts: app
    port: 8080
    health: /notes
    routes: [{host: "go.{{ platform_domain }}"}]
    memory_mib: 64
