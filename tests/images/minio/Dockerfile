# SPDX-License-Identifier: GPL-3.0-or-later
# MinIO for the lab, from conda-forge: images/minio is newer, but takes minutes to compile.
# micromamba is this machine's, put here by tools/images.py.
FROM debian:trixie-slim AS packages
COPY micromamba /usr/local/bin/
RUN micromamba create --quiet --yes --no-deps --prefix /opt/minio --override-channels --channel conda-forge \
        --ssl-verify /etc/ssl/certs/ca-certificates.crt minio-server=2025.01.20.14.49.07

FROM debian:trixie-slim
# curl for the health check.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl && rm -rf /var/lib/apt/lists/*
COPY --from=packages /opt/minio/bin/minio /usr/local/bin/minio
LABEL novacorrente.version=RELEASE.2025-01-20T14-49-07Z
ENTRYPOINT ["minio"]
CMD ["server"]
