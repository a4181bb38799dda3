# args: --scene one-machine
# source: documentation etcd 3.6.1, server/storage/util.go
# etcd 3.6 refuses a data directory whose v2 store holds a user's key.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.5.21/etcd-v3.5.21-linux-amd64.tar.gz | tar xz
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.6.1/etcd-v3.6.1-linux-amd64.tar.gz | tar xz
old=etcd-v3.5.21-linux-amd64
$old/etcd --data-dir d --enable-v2 --snapshot-count 5 > log 2>&1 &
sleep 3; ETCDCTL_API=2 $old/etcdctl set /left/over 1
for i in $(seq 20); do $old/etcdctl put k$i v > /dev/null; done
kill $!; wait
timeout 5 etcd-v3.6.1-linux-amd64/etcd --data-dir d > log 2>&1; echo "rc $?"
grep -o 'detected disallowed custom content in v2store' log | sort -u
