# args: --scene one-machine
# source: recorded etcd 3.7.4
# etcd cannot listen on 0.0.0.0 and on 127.0.0.1 with the same port.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.7.4-linux-amd64:$PATH
timeout 3 etcd --data-dir d --listen-client-urls http://0.0.0.0:2379,http://127.0.0.1:2379 --advertise-client-urls http://10.240.0.10:2379 > log 2>&1
echo "rc $?"
grep -o 'bind: address already in use' log | sort -u
