#!/bin/bash
# SPDX-License-Identifier: GPL-3.0-or-later
# What a kubelet needs in a lab host, at each start.
set -euo pipefail
ln -sf /dev/null /dev/kmsg
# The kubelet would change these for the whole machine. It gets files that have the values it wants.
for pair in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=/proc/sys/${pair%=*} copy=/run/sysctl-$(basename "${pair%=*}")
  if [ -e "$file" ] && [ ! -e "$copy" ]; then
    echo "${pair#*=}" >"$copy"
    mount --bind "$copy" "$file"
  fi
done
# With cgroup v1, systemd mounts controllers in which the engine has made no group for this host. The kubelet would ask for one.
for controller in $(sed -n 's|^[1-9][0-9]*:\(.*\):/$|\1|p' /proc/1/cgroup); do
  if mountpoint -q "/sys/fs/cgroup/$controller"; then umount "/sys/fs/cgroup/$controller"; fi
done
mount --make-rshared /
echo 1 >/proc/sys/net/ipv4/ip_forward
while read -r network node; do ip route replace "$network" via "$node"; done </etc/kubernetes/routes
