#!/bin/bash
# SPDX-License-Identifier: GPL-3.0-or-later
# A node of the lab's cluster, on a lab host. For tests only.   node.sh ZONE ADDRESS ADDRESS_OF_EACH_NODE...
set -euo pipefail
zone=$1 address=$2
shift 2
export PATH=/opt/kubernetes:$PATH
pods() { echo "10.244.${1##*.}.0/24"; }

mkdir -p /etc/cni/net.d /etc/containerd/certs.d
for other in "$@"; do [ "$other" = "$address" ] || echo "$(pods "$other") $other"; done >/etc/kubernetes/routes
cat >/etc/cni/net.d/10-lab.conflist <<END
{"cniVersion": "1.0.0", "name": "lab", "plugins": [
  {"type": "ptp", "ipMasq": true, "ipam": {"type": "host-local", "subnet": "$(pods "$address")", "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
cat >/etc/containerd/config.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "lab.invalid/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "/etc/cni/net.d"}
  registry = {config_path = "/etc/containerd/certs.d"}
END
systemctl enable --quiet containerd
systemctl restart containerd

# The image that holds a pod's namespaces.
cd "$(mktemp -d)"
tar -cf layer.tar -C /usr/bin busybox
cat >config.json <<END
{"architecture": "$(dpkg --print-architecture)", "os": "linux", "config": {"Entrypoint": ["/busybox", "sleep", "2147483647"], "User": "65535"},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -d ' ' -f 1)"]}}
END
echo '[{"Config": "config.json", "RepoTags": ["lab.invalid/pause:1"], "Layers": ["layer.tar"]}]' >manifest.json
tar -c layer.tar config.json manifest.json | ctr --namespace k8s.io images import - >/dev/null

# With cgroup v1 all hosts see one tree, and a kubelet removes the pods that it does not know. Each stays below its own host.
root=$(sed -n 's/^[0-9]*:freezer://p' /proc/1/cgroup)
cat >/etc/kubernetes/kubelet.yml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: /etc/kubernetes/ca.crt}}
cgroupDriver: cgroupfs
cgroupRoot: ${root:-/}
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 50Mi}
END
. /opt/kubernetes/unit.sh
before="/bin/bash /opt/kubernetes/boot.sh" unit kubelet kubelet --config /etc/kubernetes/kubelet.yml --kubeconfig /etc/kubernetes/node.conf \
  --root-dir /srv/kubelet --node-ip "$address" --node-labels "topology.kubernetes.io/zone=$zone"
unit kube-proxy kube-proxy --kubeconfig /etc/kubernetes/admin.conf --proxy-mode nftables --cluster-cidr 10.244.0.0/16 --oom-score-adj 0 \
  --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
