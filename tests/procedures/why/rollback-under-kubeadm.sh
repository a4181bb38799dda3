# args: --scene kubeadm
# source: own output
# A backup is tested in a spare directory. Later, the hostPath of etcd is mistyped.
export ETCDCTL_CACERT=/etc/kubernetes/pki/etcd/ca.crt ETCDCTL_CERT=/etc/kubernetes/pki/etcd/server.crt ETCDCTL_KEY=/etc/kubernetes/pki/etcd/server.key
etcdctl snapshot save /opt/s.db > /dev/null 2>&1
etcdutl snapshot restore /opt/s.db --data-dir /var/lib/restore-test > /dev/null 2>&1
kubectl create configmap orders
sed -i 's|path: /var/lib/etcd$|path: /var/lib/etdc|' /etc/kubernetes/manifests/etcd.yaml
sleep 120
kubectl get configmap orders > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'no repair, or the object is back: '; { jq -e '.repair == null' why.json > /dev/null || kubectl get configmap orders > /dev/null 2>&1; } && echo yes || echo no
