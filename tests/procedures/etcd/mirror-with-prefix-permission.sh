# args: --scene one-machine
# source: recorded etcd 3.7.4
# From 3.5.3 make-mirror needs read permission only on its prefix, not on the key foo (etcd issue 13846; real 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
etcd --data-dir a > log 2>&1 &
etcd --data-dir b --listen-client-urls http://127.0.0.2:2379 --advertise-client-urls http://127.0.0.2:2379 --listen-peer-urls http://127.0.0.2:2380 > log2 2>&1 &
sleep 5
{ etcdctl put /app/x 1; etcdctl user add root:r; etcdctl user grant-role root root; etcdctl role add copy
etcdctl role grant-permission copy --prefix read /app/; etcdctl user add copier:c; etcdctl user grant-role copier copy; etcdctl auth enable; } > /dev/null 2>&1
timeout 4 etcdctl --user copier:c make-mirror --prefix /app/ 127.0.0.2:2379 2>&1 | grep ^Error
etcdctl --endpoints 127.0.0.2:2379 get /app/x
kill $(jobs -p)
