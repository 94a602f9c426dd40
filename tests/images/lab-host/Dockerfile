# SPDX-License-Identifier: GPL-3.0-or-later
# A host of the lab: Debian 13 with systemd, SSH and what the roles would install, so that nine hosts do not each
# download it; the package lists stay for the same reason. Services that a role enables are left disabled: the role has
# to prove that it does.
FROM debian:trixie-slim

ENV container=docker
STOPSIGNAL SIGRTMIN+3

RUN printf '%s\n' 'Types: deb' 'URIs: http://deb.debian.org/debian' 'Suites: trixie trixie-updates' 'Components: main' \
        'Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg' '' \
        'Types: deb' 'URIs: http://deb.debian.org/debian-security' 'Suites: trixie-security' 'Components: main' \
        'Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg' > /etc/apt/sources.list.d/debian.sources \
    && rm -f /etc/apt/apt.conf.d/90lab /etc/apt/sources.list /etc/apt/sources.list.d/*.list \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates chrony curl dbus docker-cli docker-compose docker-registry docker.io iproute2 iptables \
        iputils-ping less logrotate nftables openssh-server procps python3 python3-apt python3-pymongo python3-redis sudo systemd systemd-sysv \
        tzdata unattended-upgrades aide libpam-pwquality rsync \
    && apt-get clean

# Each host makes its own identity at its first boot. Units that need the machine itself are masked.
RUN rm -f /etc/ssh/ssh_host_* && : > /etc/machine-id && rm -f /var/lib/dbus/machine-id \
    && systemctl disable docker.service docker.socket containerd.service docker-registry.service chrony.service \
        nftables.service unattended-upgrades.service \
    && systemctl mask systemd-modules-load.service systemd-remount-fs.service systemd-udevd.service \
        systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service \
        systemd-firstboot.service systemd-timesyncd.service console-getty.service getty.target \
        dev-hugepages.mount sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount sys-fs-fuse-connections.mount \
    && systemctl set-default multi-user.target \
    && useradd --create-home --gid operator --shell /bin/bash operator \
    && install -d -m 0700 -o operator -g operator /home/operator/.ssh \
    && printf 'operator ALL=(ALL) NOPASSWD: ALL\n' > /etc/sudoers.d/operator && chmod 0440 /etc/sudoers.d/operator

COPY hostkey.conf /etc/systemd/system/ssh.service.d/hostkey.conf
COPY sessions.conf /etc/systemd/system/user.slice.d/sessions.conf
COPY lab_bytecode.py lab_bytecode.pth /usr/lib/python3/dist-packages/
RUN install -d -m 0700 /var/cache/lab-bytecode
COPY lab-init lab-snapshot shared_runc.py /usr/local/sbin/
COPY shared-runc.service /etc/systemd/system/
RUN systemctl enable shared-runc.service

VOLUME ["/var/lib/docker", "/var/lib/containerd", "/srv", "/var/lib/lab-snapshot"]
CMD ["/usr/local/sbin/lab-init"]
