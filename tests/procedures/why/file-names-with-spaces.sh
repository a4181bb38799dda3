# args: --scene kubeadm
# source: own output
# A repair changes only the file's name, however that was quoted, and prefers etcd's own CA.
pki=/etc/kubernetes/pki/etcd
mkdir '/opt/my backups'
etcdctl --cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key snapshot save '/opt/my backups/snap $1.db' > /dev/null 2>&1
etcdutl snapshot restore "/opt/snap \$1.db" --data-dir '/var/lib/a b' > /dev/null 2>&1
lab why --json | jq -r .retry | tee retry.sh; . ./retry.sh; echo "status $?"
etcdctl --cacert='/root/my certs/ca.crt' --cert=$pki/server.crt --key=$pki/server.key put a 'b, c' > /dev/null 2>&1
lab why --json | jq -r .retry | tee retry.sh; . ./retry.sh; echo "status $?"
