# args: --scene one-machine
# source: recorded etcd 3.7.4
# snapshot save with several endpoints exits with status 5 (real 3.4.23 and 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
etcdctl --endpoints 127.0.0.1:2379,127.0.0.2:2379 snapshot save s.db 2> /dev/null; echo "status $?"
