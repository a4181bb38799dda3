# args: --scene one-machine
# source: recorded etcd 3.4.23
# A member that has had no quorum since its start answers no client, so member list times out.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.4.23/etcd-v3.4.23-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.4.23-linux-amd64:$PATH
etcd --name a --data-dir d --initial-cluster a=http://localhost:2380,b=http://10.240.0.11:2380,c=http://10.240.0.12:2380 > log 2>&1 &
sleep 3
etcdctl member list 2>&1 | tail -n 1
curl -s -m 2 http://127.0.0.1:2379/version; echo "curl $?"
kill $!
