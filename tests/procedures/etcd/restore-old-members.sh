# args: --members 1 --profile 3.4
# source: recorded etcd 3.4.23
# The snapshot of a restored cluster has as many entries as that of real etcd 3.4.23.
etcdctl put k v > /dev/null
etcdctl snapshot save s.db > /dev/null 2>&1
etcdctl snapshot restore s.db --data-dir n --name n1 --initial-cluster n1=http://127.0.0.1:41580 --initial-advertise-peer-urls http://127.0.0.1:41580 > /dev/null 2>&1
etcd --name n1 --data-dir n --listen-client-urls http://127.0.0.1:41579 --advertise-client-urls http://127.0.0.1:41579 --listen-peer-urls http://127.0.0.1:41580 > log 2>&1 &
sleep 3
etcdctl --endpoints=127.0.0.1:41579 snapshot save s2.db > /dev/null 2>&1
kill $!
etcdctl snapshot status s2.db | cut -d, -f2,3
