# SPDX-License-Identifier: GPL-3.0-or-later
# The lab's substitute for `node:24-trixie-slim`, with the version that Debian packages.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends nodejs npm && rm -rf /var/lib/apt/lists/*
ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
CMD ["node"]
