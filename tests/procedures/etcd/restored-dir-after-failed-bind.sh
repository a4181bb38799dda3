# args: --scene one-machine
# source: recorded etcd 3.7.4
# A start that fails because the port is taken leaves a restored data directory as it was.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.7.4-linux-amd64:$PATH
etcd --data-dir old > log 2>&1 &
sleep 3; etcdctl put k saved; etcdctl snapshot save s.db > /dev/null 2>&1
etcdutl snapshot restore s.db --data-dir new 2> /dev/null
etcd --data-dir new 2>&1 | grep -o 'address already in use' | sort -u
kill $!; wait
ls new/member/snap | grep -x db
etcd --data-dir new > log 2>&1 &
sleep 3; etcdctl get k --print-value-only; kill $!
