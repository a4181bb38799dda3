# args: --scene kubeadm
# source: recorded kube-apiserver 1.34
# Without its namespace, an object can be neither created nor changed.
P=/etc/kubernetes/pki/etcd
export ETCDCTL_CACERT=$P/ca.crt ETCDCTL_CERT=$P/server.crt ETCDCTL_KEY=$P/server.key
kubectl create namespace gone >/dev/null; kubectl -n gone create configmap left >/dev/null
etcdctl del /registry/namespaces/gone; sleep 3
kubectl -n gone label configmap left a=b; echo "rc $?"
kubectl -n gone create configmap new
