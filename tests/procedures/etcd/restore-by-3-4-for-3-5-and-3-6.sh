# args: --scene one-machine
# source: documentation etcd 3.5.21 and 3.6.1, membership/cluster.go
# After a restore by etcdctl 3.4, etcd 3.5 takes its members from the snapshot file and 3.6 from the database.
get() { wget -qO- https://github.com/etcd-io/etcd/releases/download/v$1/etcd-v$1-linux-amd64.tar.gz | tar xz; mv etcd-v$1-linux-amd64 $1; }
get 3.4.23; get 3.5.21; get 3.6.1
3.5.21/etcd --data-dir d --initial-cluster-token old > log 2>&1 &
sleep 3; 3.5.21/etcdctl put k v; 3.5.21/etcdctl snapshot save s.db > /dev/null 2>&1; kill $!; wait
for d in a b; do 3.4.23/etcdctl snapshot restore s.db --data-dir $d 2> /dev/null; done
3.5.21/etcd --data-dir a > log 2>&1 &
sleep 3; 3.5.21/etcdctl get k --print-value-only; 3.5.21/etcdctl member list | wc -l; kill $!; wait
timeout 5 3.6.1/etcd --data-dir b > log 2>&1; echo "rc $?"; grep '^panic' log
