# SPDX-License-Identifier: GPL-3.0-or-later
# A stand-in for the official nginx. It starts as root, and its workers have a user that no other image has.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends nginx && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 101 nginx && sed -i 's/^user .*/user nginx;/' /etc/nginx/nginx.conf \
    && rm /etc/nginx/sites-enabled/default && ln -sf /dev/stderr /var/log/nginx/error.log
STOPSIGNAL SIGQUIT
CMD ["nginx", "-g", "daemon off;"]
