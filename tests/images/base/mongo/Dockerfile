# SPDX-License-Identifier: GPL-3.0-or-later
# What `mongo:8.0` is, as far as the roles use it, from conda-forge's packages: Debian has none. micromamba is this machine's, put here by tools/images.py.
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

FROM debian:trixie-slim
ARG VERSION
COPY --from=packages /kept /opt/mongodb
ENV MONGO_VERSION=$VERSION PATH=/opt/mongodb/bin:$PATH
RUN mkdir -p /data/db /data/configdb && chown -R 999:999 /data
VOLUME /data/db /data/configdb
EXPOSE 27017
CMD ["mongod"]
