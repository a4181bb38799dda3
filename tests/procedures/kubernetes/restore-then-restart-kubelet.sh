# args: --scene kubeadm
# source: documentation Kubernetes' "Operating etcd clusters for Kubernetes"
# Restarting the kubelet right after pointing etcd's hostPath at a restored directory keeps the restored objects.
kubectl create configmap saved
P=/etc/kubernetes/pki/etcd
etcdctl --cacert $P/ca.crt --cert $P/server.crt --key $P/server.key snapshot save /opt/s.db > /dev/null 2>&1
etcdutl snapshot restore /opt/s.db --data-dir /var/lib/etcd-new 2> /dev/null
sed -i 's|path: /var/lib/etcd$|path: /var/lib/etcd-new|' /etc/kubernetes/manifests/etcd.yaml
systemctl restart kubelet
sleep 120
kubectl get configmap saved -o name
