# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `redis:8.2`, with Debian's package. It is 8.0: neither Debian nor conda-forge has 8.2.
FROM debian:trixie-slim
ENV REDIS_VERSION=8.0.2
# redis-tools has the server too, which acts by the name that it is called by.
RUN groupadd --system --gid 999 redis && useradd --system --uid 999 --gid 999 redis \
    && apt-get update && apt-get install -y --no-install-recommends "redis-tools=5:$REDIS_VERSION-*" \
    && rm -rf /var/lib/apt/lists/* && mv /usr/bin/redis-* /usr/local/bin/ \
    && for name in server sentinel; do ln -s redis-check-rdb /usr/local/bin/redis-$name; done \
    && install -d -o redis -g redis /data
COPY docker-entrypoint.sh /usr/local/bin/
VOLUME /data
WORKDIR /data
EXPOSE 6379
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]
