# args: --scene one-machine
# source: recorded etcd 3.5.1
# Up to 3.5 the peer port also serves the v3 API, without the client port's TLS (real 3.4.23 and 3.5.1; servePeers in embed/etcd.go).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.5.1/etcd-v3.5.1-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
etcd > log 2>&1 &
sleep 4
etcdctl put door open
etcdctl --endpoints 127.0.0.1:2380 get door 2>&1 | tail -n 1
kill $!
