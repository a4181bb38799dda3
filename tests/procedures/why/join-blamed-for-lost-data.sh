# args: --scene kubeadm-ha
# source: own output
# The second control plane loses its data. Its manifest has not changed since it joined.
export ETCDCTL_CACERT=/etc/kubernetes/pki/etcd/ca.crt ETCDCTL_CERT=/etc/kubernetes/pki/etcd/server.crt ETCDCTL_KEY=/etc/kubernetes/pki/etcd/server.key
ssh controlplane02 mv /etc/kubernetes/manifests/etcd.yaml /tmp/
sleep 15
ssh controlplane02 rm -rf /var/lib/etcd/member
ssh controlplane02 mv /tmp/etcd.yaml /etc/kubernetes/manifests/
sleep 60
etcdctl endpoint health --cluster > /dev/null 2>&1
lab why --json > why.json
printf 'blames the removal: '; jq -r '.causes[].command' why.json | grep -q 'rm -rf' && echo yes || echo no
