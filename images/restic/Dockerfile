# SPDX-License-Identifier: GPL-3.0-or-later
# The programs of the backups, for hosts whose distribution lacks them or has older ones. It is never run: the role backup copies /programs to the host.
# They need nothing but glibc 2.34 or newer.
FROM debian:trixie-slim AS packages
RUN apt-get update && apt-get install -y --no-install-recommends restic restic-rest-server rclone

FROM scratch
COPY --from=packages /usr/bin/restic /usr/bin/restic-rest-server /usr/bin/rclone /usr/lib/systemd/system/restic-rest-server.service /programs/
CMD ["/programs/restic"]
