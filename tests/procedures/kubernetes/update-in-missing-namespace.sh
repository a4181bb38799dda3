# args: --scene api-server
# source: documentation Kubernetes' NamespaceLifecycle admission plugin
# Admission refuses to update an object whose namespace's key is gone (real kube-apiserver 1.34, NamespaceLifecycle).
kubectl create namespace shop; kubectl -n shop create configmap left
etcdctl del /registry/namespaces/shop; sleep 3
kubectl -n shop label configmap left a=b
