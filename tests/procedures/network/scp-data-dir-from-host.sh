# args: --scene three-machines
# source: documentation scp(1)
# scp -r from another machine copies the files of a stopped member's data directory.
for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block; done; sleep 8
etcdctl put k v
ssh controller-0 systemctl stop etcd
scp -r controller-0:/var/lib/etcd copy; echo "scp $?"
find copy -name db -o -name '*.wal' | sort
