---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Record the result of the update
  novacorrente.platform._image_update: {do: end}
  delegate_to: "{{ rollout.keeper }}"
  run_once: true
