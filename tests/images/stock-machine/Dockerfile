# SPDX-License-Identifier: GPL-3.0-or-later
# Debian 13 as a provider installs it: systemd-timesyncd, SSH and Python, and neither Docker nor package lists.
# Of the lab it has only what boots it as a container, and the user with which the role lab logs in.
FROM debian:trixie-slim

ENV container=docker
STOPSIGNAL SIGRTMIN+3

RUN rm -f /etc/apt/apt.conf.d/90lab /etc/apt/sources.list /etc/apt/sources.list.d/* \
    && printf '%s\n' 'Types: deb' 'URIs: http://deb.debian.org/debian' 'Suites: trixie trixie-updates' \
        'Components: main' 'Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg' '' \
        'Types: deb' 'URIs: http://deb.debian.org/debian-security' 'Suites: trixie-security' \
        'Components: main' 'Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg' \
        > /etc/apt/sources.list.d/debian.sources \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        dbus iproute2 libpam-systemd openssh-server procps python3 sudo systemd systemd-sysv systemd-timesyncd tzdata \
    && apt-get clean && rm -rf /var/lib/apt/lists/*

RUN rm -f /etc/ssh/ssh_host_* /var/lib/dbus/machine-id /usr/sbin/policy-rc.d && : > /etc/machine-id \
    && systemctl mask systemd-modules-load.service systemd-remount-fs.service systemd-firstboot.service \
        console-getty.service getty.target dev-hugepages.mount sys-kernel-config.mount sys-kernel-debug.mount \
        sys-kernel-tracing.mount sys-fs-fuse-connections.mount \
    && systemctl set-default multi-user.target \
    && useradd --create-home --gid operator --shell /bin/bash operator \
    && install -d -m 0700 -o operator -g operator /home/operator/.ssh \
    && printf 'operator ALL=(ALL) NOPASSWD: ALL\n' > /etc/sudoers.d/operator && chmod 0440 /etc/sudoers.d/operator

COPY --chmod=0644 lab-host/hostkey.conf /etc/systemd/system/ssh.service.d/hostkey.conf
COPY --chmod=0755 lab-host/lab-init /usr/local/sbin/

VOLUME ["/var/lib/docker", "/var/lib/containerd", "/srv"]
CMD ["/usr/local/sbin/lab-init"]
