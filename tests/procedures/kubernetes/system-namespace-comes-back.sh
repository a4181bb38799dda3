# args: --scene api-server
# source: documentation Kubernetes' systemnamespaces controller
# The API server makes a missing system namespace again within a minute (real kube-apiserver 1.34, systemnamespaces controller).
etcdctl del /registry/namespaces/default
sleep 70
kubectl get namespace default -o name
