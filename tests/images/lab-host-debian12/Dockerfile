# SPDX-License-Identifier: GPL-3.0-or-later
# A host of the lab on Debian 12. It has only that release's packages, and no Docker: the roles have to bring the rest.
FROM debian:bookworm-slim

ENV container=docker
STOPSIGNAL SIGRTMIN+3

RUN rm -f /etc/apt/apt.conf.d/90lab /etc/apt/sources.list.d/* \
    && printf 'deb http://deb.debian.org/%s main\n' 'debian bookworm' 'debian-security bookworm-security' \
        > /etc/apt/sources.list \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        aide ca-certificates curl dbus iproute2 iptables libpam-pwquality nftables openssh-server procps python3 \
        python3-apt rsync sudo systemd systemd-sysv tzdata unattended-upgrades \
    && apt-get clean

RUN rm -f /etc/ssh/ssh_host_* /var/lib/dbus/machine-id /usr/sbin/policy-rc.d && : > /etc/machine-id \
    && systemctl mask systemd-modules-load.service systemd-remount-fs.service systemd-firstboot.service \
        console-getty.service getty.target dev-hugepages.mount sys-kernel-config.mount sys-kernel-debug.mount \
        sys-kernel-tracing.mount sys-fs-fuse-connections.mount \
    && systemctl set-default multi-user.target \
    && useradd --create-home --gid operator --shell /bin/bash operator \
    && install -d -m 0700 -o operator -g operator /home/operator/.ssh \
    && install -d -m 0700 /var/cache/lab-bytecode \
    && printf 'operator ALL=(ALL) NOPASSWD: ALL\n' > /etc/sudoers.d/operator && chmod 0440 /etc/sudoers.d/operator

COPY lab-host/hostkey.conf /etc/systemd/system/ssh.service.d/hostkey.conf
COPY lab-host/sessions.conf /etc/systemd/system/user.slice.d/sessions.conf
COPY lab-host/lab_bytecode.py lab-host/lab_bytecode.pth /usr/lib/python3/dist-packages/
COPY lab-host/lab-init lab-host/lab-snapshot /usr/local/sbin/

VOLUME ["/var/lib/docker", "/var/lib/containerd", "/srv", "/var/lib/lab-snapshot"]
CMD ["/usr/local/sbin/lab-init"]
