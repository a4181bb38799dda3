# args: --scene one-machine
# source: recorded etcdctl 3.3.15
# The v2 etcdctl of a 3.3 release reads flags after the arguments too, and names one that it does not know.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.3.15/etcd-v3.3.15-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.3.15-linux-amd64:$PATH
etcd --data-dir d > log 2>&1 &
sleep 3
etcdctl member add second --learner 2>&1 | tail -n 1
kill $!
