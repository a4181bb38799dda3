# args: --scene one-machine
# source: documentation etcd 3.5.21, etcdutl/etcdutl/snapshot_command.go
# etcdutl has had --bump-revision and --mark-compacted since 3.5.10.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.5.21/etcd-v3.5.21-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.5.21-linux-amd64:$PATH
etcd --data-dir d > log 2>&1 &
sleep 3; etcdctl put k v; etcdctl snapshot save s.db > /dev/null 2>&1; kill $!; wait
etcdutl snapshot restore s.db --data-dir r --bump-revision 1000 --mark-compacted > out 2>&1; echo "rc $?"
grep -o 'unknown flag.*' out | sort -u
etcd --data-dir r > log 2>&1 &
sleep 3; etcdctl get k -w json | jq .header.revision; kill $!
