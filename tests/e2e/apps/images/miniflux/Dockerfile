# SPDX-License-Identifier: GPL-3.0-or-later
# A feed reader as Debian has it. It knows only DATABASE_URL, insists on TLS, and has its own migrations.
FROM debian:trixie-slim
RUN apt-get update && apt-get download miniflux && dpkg --fsys-tarfile miniflux_*.deb | tar -x ./usr/bin/miniflux \
    && rm -rf miniflux_*.deb /var/lib/apt/lists/*
CMD ["miniflux"]
