# args: --scene kubeadm
# source: own output
# The journal names every reason that keeps a container from starting.
sed -i 's|image: .*etcd:.*|image: registry.k8s.io/etdc:3.7.0-0|' /etc/kubernetes/manifests/etcd.yaml
sleep 60
journalctl -u kubelet --no-pager | grep 'Error syncing pod, skipping' | grep -o 'for ..etcd.. with [A-Za-z]*' | sort -u
