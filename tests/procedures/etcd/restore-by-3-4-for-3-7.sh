# args: --scene one-machine
# source: recorded etcd 3.7.4, etcdctl 3.4.23
# etcdctl 3.4 leaves the old member in the database, so etcd 3.7 does not serve a restore that was made without the member's peer URL.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.7.4-linux-amd64:$PATH
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.4.23/etcd-v3.4.23-linux-amd64.tar.gz | tar xz
me='--name cp --initial-advertise-peer-urls http://10.240.0.10:2380 --initial-cluster cp=http://10.240.0.10:2380'
etcd $me --data-dir d > log 2>&1 &
sleep 3; etcdctl put k v; etcdctl snapshot save s.db > /dev/null 2>&1; kill $!; wait
etcd-v3.4.23-linux-amd64/etcdctl snapshot restore s.db --data-dir without 2> /dev/null
etcd-v3.4.23-linux-amd64/etcdctl snapshot restore s.db --data-dir with $me 2> /dev/null
for d in with without; do
  etcd $me --data-dir $d > log 2>&1 &
  sleep 4; etcdctl get k > /dev/null 2>&1; echo "$d: $?"; kill -9 $!; wait 2> /dev/null
done
