# args: --scene one-machine
# source: recorded etcd 3.7.4
# An empty database file beside newer snapshots ends in the panic that people report after a power cut.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.7.4-linux-amd64:$PATH
etcd --data-dir d --snapshot-count 10 > log 2>&1 &
sleep 3; for i in $(seq 25); do etcdctl put k$i v > /dev/null; done; kill $!; wait
: > d/member/snap/db
timeout 4 etcd --data-dir d > log 2>&1; echo "rc $?"
grep '^panic' log
