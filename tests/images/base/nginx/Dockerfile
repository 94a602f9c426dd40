# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `nginx:1.30`, with conda-forge's build. tools/images.py adds this machine's micromamba.
ARG VERSION=1.30.0
FROM debian:trixie-slim AS packages
ARG VERSION
COPY micromamba /usr/local/bin/
RUN micromamba create --quiet --yes --prefix /opt/nginx --override-channels --channel conda-forge \
        --ssl-verify /etc/ssl/certs/ca-certificates.crt "nginx=$VERSION" \
    && mkdir -p /kept/opt/nginx/sbin /kept/opt/nginx/lib /kept/etc/nginx /kept/usr/share/nginx \
    && cp /opt/nginx/sbin/nginx /kept/opt/nginx/sbin/ \
    && ldd /opt/nginx/sbin/nginx | grep -o '/opt/nginx/[^ ]*' | xargs cp --target-directory=/kept/opt/nginx/lib \
    && cp /opt/nginx/etc/nginx/mime.types /opt/nginx/etc/nginx/*_params /kept/etc/nginx/ \
    && cp -r /opt/nginx/etc/nginx/default-site /kept/usr/share/nginx/html \
    && micromamba clean --quiet --yes --force-pkgs-dirs && rm -r /opt/nginx

FROM debian:trixie-slim
# This build's paths are relative to its prefix, and it keeps temporary files in var/tmp/nginx.
RUN groupadd --system --gid 101 nginx && useradd --system --uid 101 --gid 101 --home-dir /nonexistent nginx \
    && apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/* \
    && printf '%s\n' '#!/bin/sh' 'exec /opt/nginx/sbin/nginx -p / "$@"' > /usr/sbin/nginx && chmod 755 /usr/sbin/nginx \
    && mkdir /docker-entrypoint.d /var/cache/nginx /var/log/nginx && ln -s /var/cache/nginx /var/tmp/nginx \
    && ln -s /dev/stdout /var/log/nginx/access.log && ln -s /dev/stderr /var/log/nginx/error.log
COPY --from=packages /kept /
COPY nginx.conf /etc/nginx/
COPY default.conf /etc/nginx/conf.d/
COPY docker-entrypoint.sh /
ARG VERSION
ENV NGINX_VERSION=$VERSION
EXPOSE 80
STOPSIGNAL SIGQUIT
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["nginx", "-g", "daemon off;"]
