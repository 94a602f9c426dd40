# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `mongo:8.0` and `mongo:8.0-noble`, with conda-forge's server and tools, and MongoDB's shell from npm.
# tools/images.py adds this machine's micromamba.
ARG VERSION=8.0.23
FROM debian:trixie-slim AS packages
ARG VERSION
COPY micromamba /usr/local/bin/
# Three programs and the libraries that they load are half of what the packages bring.
RUN micromamba create --quiet --yes --prefix /opt/mongodb --override-channels --channel conda-forge --ssl-verify /etc/ssl/certs/ca-certificates.crt \
        "mongodb=$VERSION" mongo-tools=100.13.0 \
    && mkdir -p /kept/bin /kept/lib \
    && cp /opt/mongodb/bin/mongod /opt/mongodb/bin/mongodump /opt/mongodb/bin/mongorestore /kept/bin/ \
    && ldd /opt/mongodb/bin/mongod | grep -o '/opt/mongodb/[^ ]*' | xargs cp --target-directory=/kept/lib \
    && micromamba clean --quiet --yes --force-pkgs-dirs && rm -r /opt/mongodb

FROM node:24-trixie-slim AS shell
WORKDIR /opt/mongosh
COPY package.json package-lock.json ./
# Each host pulls this image, so what only developers read is removed.
RUN npm ci --omit=optional --ignore-scripts --no-audit --no-fund && rm -r /root/.npm node_modules/typescript \
    && find node_modules -type f \( -name '*.map' -o -name '*.ts' -o -name '*.md' \) ! -iname 'licen*' -delete

FROM debian:trixie-slim
COPY --from=packages /kept /opt/mongodb
COPY --from=shell /opt /opt
RUN groupadd --system --gid 999 mongodb && useradd --system --uid 999 --gid 999 --home-dir /data/db mongodb \
    && install -d -o mongodb -g mongodb /data/db /data/configdb && ln -s /opt/mongodb/bin/* /usr/bin/
COPY mongosh /usr/bin/
COPY docker-entrypoint.sh /usr/local/bin/
ARG VERSION
# With the official GLIBC_TUNABLES, this patch release refuses every kernel from 6.19 on.
ENV MONGO_VERSION=$VERSION MONGO_MAJOR=8.0 MONGO_PACKAGE=mongodb-org HOME=/data/db
VOLUME /data/db /data/configdb
EXPOSE 27017
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["mongod"]
