# args: --scene kubeadm
# source: own output
before=$(pidof etcd)
mv /var/lib/etcd /var/lib/etcd.old; sleep 40
kubectl create configmap later; test "$(pidof etcd)" = "$before" && echo "etcd keeps running"
test -e /var/lib/etcd || echo "nothing is at the old path"
grep -c /registry/configmaps/default/later /var/lib/etcd.old/member/snap/db | sed 's/[1-9].*/it writes to the moved directory/'
