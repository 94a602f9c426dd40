# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `node:24-trixie-slim`, with conda-forge's build. tools/images.py adds this machine's micromamba.
ARG VERSION=24.16.0
FROM debian:trixie-slim AS packages
ARG VERSION
COPY micromamba /usr/local/bin/
# Node's libraries stay in /opt/node, where they do not replace Debian's for other programs.
RUN micromamba create --quiet --yes --prefix /opt/node --override-channels --channel conda-forge \
        --ssl-verify /etc/ssl/certs/ca-certificates.crt "nodejs=$VERSION" \
    && mkdir -p /kept/opt/node/bin /kept/opt/node/lib /kept/usr/local/bin /kept/usr/local/lib \
    && cp /opt/node/bin/node /kept/opt/node/bin/ \
    && ldd /opt/node/bin/node | grep -o '/opt/node/[^ ]*' | xargs cp --target-directory=/kept/opt/node/lib \
    && cp -r /opt/node/lib/node_modules /kept/usr/local/lib/ \
    && echo prefix=/usr/local > /kept/usr/local/lib/node_modules/npm/npmrc \
    && cp -P /opt/node/bin/npm /opt/node/bin/npx /opt/node/bin/corepack /kept/usr/local/bin/ \
    && for name in node nodejs; do ln -s /opt/node/bin/node /kept/usr/local/bin/$name; done \
    && micromamba clean --quiet --yes --force-pkgs-dirs && rm -r /opt/node

FROM debian:trixie-slim
COPY --from=packages /kept /
ARG VERSION
ENV NODE_VERSION=$VERSION YARN_VERSION=1.22.22 NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
# The official image has no ca-certificates. The bundle keeps only this machine's own authorities.
RUN dpkg --purge ca-certificates openssl && mkdir -p /etc/ssl/certs \
    && find /usr/local/share -name '*.crt' -exec awk 1 {} + > $NODE_EXTRA_CA_CERTS \
    && npm install --global --no-audit --no-fund "yarn@$YARN_VERSION" && rm -rf /root/.npm /tmp/* \
    && groupadd --gid 1000 node && useradd --uid 1000 --gid 1000 --create-home --shell /bin/bash node
COPY docker-entrypoint.sh /usr/local/bin/
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["node"]
