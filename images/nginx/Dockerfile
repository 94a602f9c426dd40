# SPDX-License-Identifier: GPL-3.0-or-later
# nginx with ModSecurity and the OWASP Core Rule Set, all from Debian, which keeps them patched together. The official nginx image has no such module.
# For a frontend of your own, add --build-arg FILES=<its image>: the files in /usr/share/nginx/html are taken from there.
ARG FILES=base

FROM debian:trixie-slim AS base
RUN apt-get update && apt-get upgrade -y && apt-get install -y --no-install-recommends nginx curl libnginx-mod-http-modsecurity modsecurity-crs \
    && rm -rf /var/lib/apt/lists/* /usr/share/nginx/html/*

FROM ${FILES} AS files

FROM base
COPY --from=files /usr/share/nginx/html /usr/share/nginx/html
# COPY keeps the modes of the files, which a strict umask makes private.
RUN chmod -R a+rX /usr/share/nginx/html
STOPSIGNAL SIGQUIT
CMD ["nginx", "-g", "daemon off;"]
