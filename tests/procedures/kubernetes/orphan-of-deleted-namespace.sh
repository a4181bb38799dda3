# args: --scene kubeadm
# source: documentation Kubernetes 1.37 source code, lifecycle/admission.go; adapted from a recording of 1.34
# Kubernetes 1.37 admits updates in a missing namespace, which 1.34 refused. Only creates fail.
P=/etc/kubernetes/pki/etcd
export ETCDCTL_CACERT=$P/ca.crt ETCDCTL_CERT=$P/server.crt ETCDCTL_KEY=$P/server.key
kubectl create namespace gone >/dev/null; kubectl -n gone create configmap left >/dev/null
etcdctl del /registry/namespaces/gone; sleep 3
kubectl -n gone label configmap left a=b; echo "rc $?"
kubectl -n gone create configmap new
