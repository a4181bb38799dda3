# args: --scene three-machines
# source: documentation etcd raft/log.go and systemd.exec(5)
# A follower that returns empty under its old id panics with status 2; it does not report a failed discovery.
for n in 0 1; do ssh controller-$n systemctl start etcd --no-block; done; sleep 8
ssh controller-2 systemctl start etcd; etcdctl put k v; sleep 1
ssh controller-2 'systemctl stop etcd; rm -rf /var/lib/etcd
sed -i "s/state new/state existing/" /etc/systemd/system/etcd.service; systemctl daemon-reload
systemctl start etcd --no-block; sleep 5
journalctl -u etcd -o cat | grep -o -E "^panic: tocommit|discovery failed|status=[12]/[A-Z]*"'
