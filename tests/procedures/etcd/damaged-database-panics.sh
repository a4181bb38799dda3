# args: --scene one-machine
# source: documentation etcd 3.4.23 and 3.7.1, backend/backend.go
# A database that bbolt cannot open is a panic. An empty one is rebuilt if the WAL is complete.
get() { wget -qO- https://github.com/etcd-io/etcd/releases/download/v$1/etcd-v$1-linux-amd64.tar.gz | tar xz; mv etcd-v$1-linux-amd64 $1; }
for v in 3.4.23 3.7.4; do
  get $v; $v/etcd --data-dir d$v > log 2>&1 &
  sleep 3; $v/etcdctl put k v; kill $!; wait
  seq 9000 > d$v/member/snap/db
  timeout 4 $v/etcd --data-dir d$v > log 2>&1; echo "rc $?"; grep -e '^panic' -e 'discovery failed' log
done
: > d3.7.4/member/snap/db
3.7.4/etcd --data-dir d3.7.4 --log-level warning > log 2>&1 &
sleep 3; 3.7.4/etcdctl get k --print-value-only; kill $!
