# SPDX-License-Identifier: GPL-3.0-or-later
# The root file system of the virtual machine: Debian 13 as a provider installs it, with a root login by key.
FROM debian:trixie-slim
ARG DEBIAN_FRONTEND=noninteractive

RUN printf '%s\n' 'Types: deb' 'URIs: http://deb.debian.org/debian' 'Suites: trixie trixie-updates' 'Components: main' \
        'Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg' '' \
        'Types: deb' 'URIs: http://deb.debian.org/debian-security' 'Suites: trixie-security' 'Components: main' \
        'Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg' > /etc/apt/sources.list.d/debian.sources \
    && rm -f /etc/apt/apt.conf.d/90lab /etc/apt/sources.list /etc/apt/sources.list.d/*.list \
    && apt-get update && apt-get -y upgrade \
# The second half is what the roles would install. Under emulation that takes most of an hour.
    && apt-get install -y --no-install-recommends \
        cron curl dbus e2fsprogs iproute2 kmod less libpam-systemd linux-image-cloud-amd64 logrotate netbase openssh-server procps python3 sudo \
        systemd systemd-resolved systemd-sysv udev zstd \
        aide apparmor auditd chrony docker-cli docker-compose docker-registry docker.io iptables libpam-pwquality nftables python3-apt \
        python3-psycopg2 python3-redis tzdata unattended-upgrades \
    && apt-get clean
RUN apt-get install -y --no-install-recommends busybox-static lynis python3-pymongo rclone restic restic-rest-server ssh-audit \
        prometheus prometheus-alertmanager prometheus-blackbox-exporter prometheus-node-exporter \
        python3-jmespath rsync \
    && apt-get clean

# No name server: the machine reaches the lab and the package mirror only. Each disk gets host keys of its own.
RUN systemctl disable docker.service docker.socket containerd.service docker-registry.service chrony.service nftables.service \
        unattended-upgrades.service restic-rest-server.service prometheus.service prometheus-alertmanager.service \
        prometheus-blackbox-exporter.service prometheus-node-exporter.service \
    && systemctl enable systemd-networkd.service \
    && echo '/dev/vda / ext4 defaults 0 1' > /etc/fstab \
    && rm -f /etc/ssh/ssh_host_* /var/lib/dbus/machine-id
