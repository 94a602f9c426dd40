---
- name: Configure the replica set, its users and its indexes
  # Arguments hold secrets, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform.mongodb_settings:
    set_name: "{{ mongodb_set_name }}"
    ca_file: "{{ mongodb_root }}/live/tls/ca.crt"
    key_file: "{{ mongodb_root }}/current/secrets/keyfile"
    members: "{{ mongodb_members }}"
    settings: "{{ mongodb_replication_settings }}"
    roles: "{{ mongodb_roles }}"
    users: "{{ mongodb_users + query('novacorrente.platform.app_accounts', 'mongodb')
      + (__platform_people | novacorrente.platform._people_accounts('mongodb')).users
      + __platform_ended_logins | map('community.general.dict_kv', 'name') | map('combine', {'state': 'absent'}) | list }}"
    tracked: "{{ mongodb_users | map(attribute='name') | reject('in', __platform_own_logins) | list }}"
    indexes: "{{ mongodb_indexes }}"
    profilers: "{{ mongodb_profilers }}"
    sync_timeout: "{{ mongodb_sync_timeout }}"
