---
- name: Configure the replica set, its users and its indexes
  # Arguments hold secrets, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform.mongodb_settings: "{{ __mongodb_settle_options }}"
