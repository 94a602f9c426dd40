---
# SPDX-License-Identifier: GPL-3.0-or-later
# A step that needs no task file of its tier (plugins/plugin_utils/_rollout/steps/hooks.py).
- name: "{{ rollout_do.title }}"
  novacorrente.platform._rollout_step: {do: call}
