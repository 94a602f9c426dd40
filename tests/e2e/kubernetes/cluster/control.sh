#!/bin/bash
# SPDX-License-Identifier: GPL-3.0-or-later
# The control plane and metrics-server of the lab's cluster, on a lab host. For tests only.   control.sh ADDRESS NODE...
set -euo pipefail
address=$1
shift
export PATH=/opt/kubernetes:$PATH KUBECONFIG=/etc/kubernetes/admin.conf
pki=/etc/kubernetes/pki

# kubeadm only writes certificates: its control plane would need images from a public registry.
cat >/root/kubeadm.yml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $address}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short | grep -oE '^v[0-9.]+')
encryptionAlgorithm: ECDSA-P256
networking: {serviceSubnet: 10.96.0.0/16}
END
kubeadm init phase certs all --config /root/kubeadm.yml >/dev/null
kubeadm init phase kubeconfig super-admin --config /root/kubeadm.yml >/dev/null
cp /etc/kubernetes/super-admin.conf "$KUBECONFIG"
for node in "$@"; do
  kubeadm kubeconfig user --config /root/kubeadm.yml --client-name "system:node:$node" --org system:nodes >"/etc/kubernetes/$node.conf"
done

. /opt/kubernetes/unit.sh
unit lab-etcd etcd --data-dir /srv/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 --unsafe-no-fsync
unit kube-apiserver kube-apiserver --advertise-address "$address" --etcd-servers http://127.0.0.1:2379 --service-cluster-ip-range 10.96.0.0/16 \
  --authorization-mode Node,RBAC --client-ca-file $pki/ca.crt --tls-cert-file $pki/apiserver.crt --tls-private-key-file $pki/apiserver.key \
  --kubelet-client-certificate $pki/apiserver-kubelet-client.crt --kubelet-client-key $pki/apiserver-kubelet-client.key \
  --kubelet-preferred-address-types InternalIP --service-account-issuer https://kubernetes.default.svc \
  --service-account-key-file $pki/sa.pub --service-account-signing-key-file $pki/sa.key \
  --requestheader-client-ca-file $pki/front-proxy-ca.crt --requestheader-allowed-names front-proxy-client --requestheader-username-headers X-Remote-User \
  --requestheader-group-headers X-Remote-Group --requestheader-extra-headers-prefix X-Remote-Extra- \
  --proxy-client-cert-file $pki/front-proxy-client.crt --proxy-client-key-file $pki/front-proxy-client.key
for _ in $(seq 150); do kubectl get --raw /readyz >/dev/null 2>&1 && break || sleep 2; done

# The autoscaler's periods are a fraction of the defaults, so that tests need not wait for them.
unit kube-controller-manager kube-controller-manager --kubeconfig $KUBECONFIG --leader-elect=false --secure-port 0 --root-ca-file $pki/ca.crt \
  --service-account-private-key-file $pki/sa.key --node-monitor-grace-period 3m \
  --horizontal-pod-autoscaler-cpu-initialization-period 30s --horizontal-pod-autoscaler-initial-readiness-delay 5s
unit kube-scheduler kube-scheduler --kubeconfig $KUBECONFIG --leader-elect=false --secure-port 0
unit metrics-server metrics-server --kubeconfig $KUBECONFIG --authentication-kubeconfig $KUBECONFIG --authorization-kubeconfig $KUBECONFIG \
  --bind-address 127.0.0.1 --secure-port 4443 --cert-dir /srv/metrics --kubelet-insecure-tls --kubelet-preferred-address-types InternalIP --metric-resolution 15s

# For logs and exec.
kubectl create clusterrolebinding apiserver-to-kubelet --clusterrole=system:kubelet-api-admin --user=kube-apiserver-kubelet-client \
  --dry-run=client --output=yaml | kubectl apply --server-side -f - >/dev/null

kubectl apply --server-side -f - >/dev/null <<END
apiVersion: v1
kind: Service
metadata: {name: metrics-server, namespace: kube-system}
spec: {type: ExternalName, externalName: localhost}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.metrics.k8s.io}
spec:
  {group: metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true,
   service: {name: metrics-server, namespace: kube-system, port: 4443}}
END
