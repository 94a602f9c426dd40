# SPDX-License-Identifier: GPL-3.0-or-later
# Miniflux as Debian has it, with psql for the migrations and the masking of the tests.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends libpq5 libreadline8t64 \
    && apt-get download miniflux postgresql-client-17 \
    && dpkg --fsys-tarfile miniflux_*.deb | tar -x ./usr/bin/miniflux \
    && dpkg --fsys-tarfile postgresql-client-17_*.deb | tar -x ./usr/lib/postgresql/17/bin/psql \
    && ln -s /usr/lib/postgresql/17/bin/psql /usr/bin/ && rm -rf ./*.deb /var/lib/apt/lists/*
CMD ["miniflux"]
