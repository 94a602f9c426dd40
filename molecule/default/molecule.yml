---
# site.yml on the smallest platform: Redis on one host.
verifier:
  name: testinfra
  additional_files_or_dirs:
    - ../../api/tests/test_redis.py
