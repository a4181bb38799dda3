# args: --scene one-machine
# source: documentation etcd 3.5.21, etcdutl/etcdutl/check_command.go
# etcdutl has had check v2store, the step before an upgrade to 3.6, since 3.5.18.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.5.21/etcd-v3.5.21-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.5.21-linux-amd64:$PATH
etcd --data-dir d > log 2>&1 &
sleep 3; etcdctl put k v; kill $!; wait
etcdutl check v2store --data-dir d 2>&1 | grep -E 'custom content|unknown command' | sort -u
