# SPDX-License-Identifier: GPL-3.0-or-later
# PostgreSQL with what the role postgresql runs around it, all from Debian 13. A site that needs another extension adds its package here.
FROM debian:trixie-slim
# Without create_main_cluster the package would store a cluster, and ssl-cert a private key, in the image.
RUN mkdir -p /usr/share/man/man1 /usr/share/man/man7 /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.d/platform.conf \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        postgresql-17 postgresql-17-pgvector patroni python3-etcd python3-psycopg2 etcd-server etcd-client pgbouncer haproxy \
        prometheus-postgres-exporter curl \
    && rm -rf /var/lib/apt/lists/* /etc/ssl/private/ssl-cert-snakeoil.key /etc/ssl/certs/ssl-cert-snakeoil.pem
RUN groupadd --gid 10050 platform && useradd --uid 10050 --gid 10050 --home-dir /tmp --no-create-home platform
ENV LANG=C.UTF-8 PAGER=cat PATH=/usr/lib/postgresql/17/bin:$PATH
USER 10050:10050
CMD ["postgres"]
