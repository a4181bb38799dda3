# args: --scene kubeadm
# source: documentation kubernetes/kubernetes issue 131347
# The kubelet's journal says that the etcd container is in a crash loop.
sed -i 's|--snapshot-count=|--snapshot-cuont=|' /etc/kubernetes/manifests/etcd.yaml
sleep 120
journalctl -u kubelet --no-pager | grep 'Error syncing pod, skipping' | grep -o 'for ..etcd.. with CrashLoopBackOff' | sort -u
