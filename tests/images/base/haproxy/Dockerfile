# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `haproxy:3.0`, with Debian's package.
FROM debian:trixie-slim
ENV HAPROXY_VERSION=3.0.11
RUN apt-get update && apt-get install -y --no-install-recommends "haproxy=$HAPROXY_VERSION-*" \
    && groupmod --gid 99 haproxy && usermod --uid 99 --gid 99 haproxy \
    && rm -rf /var/lib/apt/lists/* /var/lib/haproxy /etc/haproxy && install -d -o haproxy -g haproxy /var/lib/haproxy \
    && mkdir /usr/local/etc/haproxy && mv /usr/sbin/haproxy /usr/local/sbin/
COPY docker-entrypoint.sh /usr/local/bin/
USER haproxy
WORKDIR /var/lib/haproxy
STOPSIGNAL SIGUSR1
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["haproxy", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]
