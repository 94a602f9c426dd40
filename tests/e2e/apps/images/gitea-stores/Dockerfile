# SPDX-License-Identifier: GPL-3.0-or-later
# Gitea as conda-forge has it, with its tables in PostgreSQL, and its sessions, cache and queues in Redis.
FROM debian:trixie-slim AS download
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl unzip zstd
ARG PACKAGE
ARG SHA256
RUN curl -fsSL -o gitea.conda "https://conda.anaconda.org/conda-forge/linux-64/gitea-$PACKAGE.conda" && echo "$SHA256 gitea.conda" | sha256sum -c \
    && mkdir /gitea && unzip -p gitea.conda 'pkg-*.tar.zst' | tar -x --zstd -C /gitea

FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends git && rm -rf /var/lib/apt/lists/* && useradd --uid 1000 --home-dir /tmp git
COPY --from=download /gitea/bin/gitea /usr/local/bin/
COPY start.sh /
USER 1000
CMD ["bash", "/start.sh"]
