# args: --scene systemd-cluster
# source: own output
# One of three members is stopped and restored as if it were alone.
etcdctl put a 1
ssh etcd-3 etcdctl snapshot save /root/s.db > /dev/null 2>&1
ssh etcd-3 systemctl stop etcd
ssh etcd-3 'mv /var/lib/etcd /var/lib/etcd.old; etcdutl snapshot restore /root/s.db --data-dir /var/lib/etcd' > /dev/null 2>&1
etcdctl endpoint health > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'clusters: '; etcdctl endpoint status -w json 2> /dev/null | jq '[.[].Status.header.cluster_id] | unique | length'
ssh etcd-1 etcdctl put b 2
