---
# site.yml with a replica set of three. `make test` runs it, so it also checks what site.yml gives each host.
verifier:
  name: testinfra
  additional_files_or_dirs:
    - ../../host/tests/test_host.py
    - ../../docker/tests/test_docker.py
    - ../../docker/tests/test_registry.py
    - ../../tls/tests/test_tls.py
