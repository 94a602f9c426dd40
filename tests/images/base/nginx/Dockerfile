# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `nginx:1.30`. Debian's package is 1.26, with Debian's own security fixes.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends nginx curl && rm -rf /var/lib/apt/lists/* \
    && ln -sf /dev/stdout /var/log/nginx/access.log && ln -sf /dev/stderr /var/log/nginx/error.log
STOPSIGNAL SIGQUIT
CMD ["nginx", "-g", "daemon off;"]
