---
# The images by digest: what was tested is what runs, on every host, and going back means going back. The digests here are placeholders.
# Build and list your own with the Dockerfiles in images/ and examples/pipeline/source, or take the official ones; a digest is shown by
#   skopeo inspect --format '{{.Digest}}' docker://docker.io/library/redis:8.2
# The registry is that of the group registry.
platform_images:
  minio: 192.0.2.41:5000/minio@sha256:1111111111111111111111111111111111111111111111111111111111111111
  redis: 192.0.2.41:5000/redis@sha256:2222222222222222222222222222222222222222222222222222222222222222
  mongodb: 192.0.2.41:5000/mongodb@sha256:9999999999999999999999999999999999999999999999999999999999999999
  neo4j: 192.0.2.41:5000/neo4j@sha256:8888888888888888888888888888888888888888888888888888888888888888
  api: 192.0.2.41:5000/api@sha256:3333333333333333333333333333333333333333333333333333333333333333
  pipeline: 192.0.2.41:5000/pipeline@sha256:4444444444444444444444444444444444444444444444444444444444444444
  frontend: 192.0.2.41:5000/frontend@sha256:5555555555555555555555555555555555555555555555555555555555555555
  haproxy: 192.0.2.41:5000/haproxy@sha256:6666666666666666666666666666666666666666666666666666666666666666
  keepalived: 192.0.2.41:5000/keepalived@sha256:7777777777777777777777777777777777777777777777777777777777777777
  logsearch: 192.0.2.41:5000/logsearch@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  tracestore: 192.0.2.41:5000/tracestore@sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
  tracereceiver: 192.0.2.41:5000/tracereceiver@sha256:cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc

# Where the registry gets them from, once: a layout on the controller (oci:/path:tag), an archive, or another registry.
registry_images:
  # MinIO publishes no images any more. Build images/minio, or use the fork Silo: docs/reference/versions.md.
  - name: minio
    tag: "2025-10"
    digest: sha256:1111111111111111111111111111111111111111111111111111111111111111
    source: docker://registry.example.org/platform/minio@sha256:1111111111111111111111111111111111111111111111111111111111111111
  - name: redis
    tag: "8.2"
    digest: sha256:2222222222222222222222222222222222222222222222222222222222222222
    source: docker://docker.io/library/redis@sha256:2222222222222222222222222222222222222222222222222222222222222222
  - name: mongodb
    # Take the digest of this tag. The tag 8.0 includes Windows images, which would be copied too.
    tag: "8.0-noble"
    digest: sha256:9999999999999999999999999999999999999999999999999999999999999999
    source: docker://docker.io/library/mongo@sha256:9999999999999999999999999999999999999999999999999999999999999999
  - name: neo4j
    tag: "5.26-community"
    digest: sha256:8888888888888888888888888888888888888888888888888888888888888888
    source: docker://docker.io/library/neo4j@sha256:8888888888888888888888888888888888888888888888888888888888888888
  - name: api
    tag: "0.1.0"
    digest: sha256:3333333333333333333333333333333333333333333333333333333333333333
    source: docker://registry.example.org/platform/api@sha256:3333333333333333333333333333333333333333333333333333333333333333
  - name: pipeline
    tag: "0.1.0"
    digest: sha256:4444444444444444444444444444444444444444444444444444444444444444
    source: docker://registry.example.org/platform/pipeline@sha256:4444444444444444444444444444444444444444444444444444444444444444
  - name: frontend
    tag: "0.1.0"
    digest: sha256:5555555555555555555555555555555555555555555555555555555555555555
    source: docker://registry.example.org/platform/frontend@sha256:5555555555555555555555555555555555555555555555555555555555555555
  - name: haproxy
    tag: "3.0"
    digest: sha256:6666666666666666666666666666666666666666666666666666666666666666
    source: docker://docker.io/library/haproxy@sha256:6666666666666666666666666666666666666666666666666666666666666666
  - name: keepalived
    tag: "2.3"
    digest: sha256:7777777777777777777777777777777777777777777777777777777777777777
    source: docker://registry.example.org/platform/keepalived@sha256:7777777777777777777777777777777777777777777777777777777777777777
  - name: logsearch
    tag: "v1.52.0"
    digest: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    source: docker://docker.io/victoriametrics/victoria-logs@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  - name: tracestore
    tag: "3.6.1"
    digest: sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
    source: docker://docker.io/openzipkin/zipkin@sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
  - name: tracereceiver
    tag: "0.148.0"
    digest: sha256:cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc
    source: docker://docker.io/otel/opentelemetry-collector@sha256:cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc
