# SPDX-License-Identifier: GPL-3.0-or-later
# A host of the lab on Ubuntu 24.04. The build context is images/. The roles install everything else.
FROM ubuntu:24.04

ENV container=docker
STOPSIGNAL SIGRTMIN+3

RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates curl dbus iproute2 iptables nftables openssh-server python3 python3-apt rsync sudo systemd systemd-sysv \
    && rm -f /etc/ssh/ssh_host_* /var/lib/dbus/machine-id /usr/sbin/policy-rc.d && : > /etc/machine-id \
    && systemctl disable ssh.socket && systemctl enable ssh.service \
    && systemctl mask systemd-modules-load.service systemd-remount-fs.service console-getty.service getty.target \
    && systemctl set-default multi-user.target \
    && useradd --create-home --gid operator --shell /bin/bash operator \
    && install -d -m 0700 -o operator -g operator /home/operator/.ssh \
    && printf 'operator ALL=(ALL) NOPASSWD: ALL\n' > /etc/sudoers.d/operator && chmod 0440 /etc/sudoers.d/operator

COPY lab-host/hostkey.conf /etc/systemd/system/ssh.service.d/hostkey.conf
COPY lab-host/sessions.conf /etc/systemd/system/user.slice.d/sessions.conf
COPY lab-host/lab-init lab-host/lab-snapshot /usr/local/sbin/

VOLUME ["/var/lib/docker", "/var/lib/containerd", "/srv", "/var/lib/lab-snapshot"]
CMD ["/usr/local/sbin/lab-init"]
