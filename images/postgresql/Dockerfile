# SPDX-License-Identifier: GPL-3.0-or-later
# PostgreSQL with what the role postgresql runs around it. Dockerfile.extensions adds a project's extensions.
# All programs are Debian 13's, except Patroni: Debian's 4.0.7 can stop a healthy primary when etcd elects a leader.
FROM debian:trixie-slim AS patroni
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends python3-pip
# The system's certificates, so that a build behind an inspecting proxy works if the base image trusts it.
RUN echo 'patroni==4.1.5 --hash=sha256:7aad8c1539e6c51c269a8005169dd54ddc7668437b7900fa6099d7894e224c84' > /requirements.txt \
    && pip install --cert=/etc/ssl/certs/ca-certificates.crt --no-deps --root=/patroni --requirement=/requirements.txt

FROM debian:trixie-slim
# Without create_main_cluster the package would store a cluster, and ssl-cert a private key, in the image.
RUN mkdir -p /usr/share/man/man1 /usr/share/man/man7 /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.d/platform.conf \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        postgresql-17 postgresql-17-pgvector etcd-server etcd-client pgbouncer haproxy prometheus-postgres-exporter curl \
        python3-click python3-dateutil python3-etcd python3-prettytable python3-psutil python3-psycopg2 python3-urllib3 \
        python3-yaml python3-ydiff \
    && rm -rf /var/lib/apt/lists/* /etc/ssl/private/ssl-cert-snakeoil.key /etc/ssl/certs/ssl-cert-snakeoil.pem
COPY --from=patroni /patroni/usr/local /usr/local
RUN groupadd --gid 10050 platform && useradd --uid 10050 --gid 10050 --home-dir /tmp --no-create-home platform
ENV LANG=C.UTF-8 PAGER=cat PATH=/usr/lib/postgresql/17/bin:$PATH
USER 10050:10050
CMD ["postgres"]
