# args: --scene kubernetes-external-etcd
# source: own output
# The steps for the external etcd in KodeKloud's second backup and restore lab.
kubectl create namespace critical
kubectl -n critical create deployment shop --image=nginx

echo '# There is no etcd pod, and the API server names another machine'
kubectl -n kube-system get pods -o name | grep -c etcd
ls /etc/kubernetes/manifests
kubectl -n kube-system describe pod kube-apiserver-controlplane | grep -o -- '--etcd-.*'
kubeadm certs check-expiration | grep -c etcd

echo '# Find the data directory and the members'
ssh etcd-server ps -ef | grep -o -- '--data-dir=[^ ]*'
etcdctl='etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.pem --cert=/etc/etcd/pki/etcd.pem --key=/etc/etcd/pki/etcd-key.pem'
ssh etcd-server $etcdctl member list | cut -d, -f2-

echo '# Back up to another machine, then lose the namespace'
ssh etcd-server $etcdctl snapshot save /tmp/cluster.db 2> /dev/null | head -1
scp -q etcd-server:/tmp/cluster.db /opt/
kubectl delete namespace critical

echo '# Restore. The service cannot start until its user owns the new directory'
scp -q /opt/cluster.db etcd-server:/root/
ssh etcd-server 'etcdutl snapshot restore /root/cluster.db --data-dir /var/lib/etcd-data-new > /dev/null 2>&1
sed -i "s#/var/lib/etcd-data#&-new#" /etc/systemd/system/etcd.service
systemctl daemon-reload
systemctl restart etcd 2> /dev/null || echo failed
chown -R etcd:etcd /var/lib/etcd-data-new
systemctl restart etcd
systemctl is-active etcd'

echo '# Restart the components, so that they drop their caches'
crictl stop $(crictl ps -q --name 'kube-(apiserver|controller-manager|scheduler)') > /dev/null
systemctl restart kubelet
sleep 30
kubectl -n critical get deployments -o name
