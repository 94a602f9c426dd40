# SPDX-License-Identifier: GPL-3.0-or-later
# The lab's substitute for `redis:8.2`, with the version that Debian packages.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends redis-server redis-tools redis-sentinel && rm -rf /var/lib/apt/lists/*
WORKDIR /data
CMD ["redis-server"]
