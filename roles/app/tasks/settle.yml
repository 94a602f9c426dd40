---
# For a scheduled job. The timer starts whichever release is current. In a rollout, the engine makes this call.
- name: Schedule the job
  novacorrente.platform.files: "{{ __app_timer_options }}"
