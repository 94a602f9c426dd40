---
# site.yml with the API, the pipeline and their stores, on one host.
verifier:
  name: testinfra
  additional_files_or_dirs:
    - ../../minio/tests/test_minio.py
    - ../../neo4j/tests/test_neo4j.py
    - ../../default/tests/test_platform.py
