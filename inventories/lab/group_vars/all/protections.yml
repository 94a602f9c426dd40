---
# What `init` turns on. It is not in lab.yml, which tests copy for platforms of their own.
platform_security_profile: standard
platform_observability: true
