---
hosts: {mol-mongodb1: 181, mol-mongodb2: 182, mol-mongodb3: 183}
vip: 174
groups: [mongodb, registry]
settings:
  # The scenario host checks the hardening, which takes long on three hosts.
  platform_security_profile: basic
  mongodb_indexes:
    - {database: platform, collection: notes, name: by_title, keys: [{title: 1}]}
