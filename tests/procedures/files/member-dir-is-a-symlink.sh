# args: --scene one-machine
# source: recorded etcd 3.7.4
# etcd follows a symbolic link at DATA-DIR/member and keeps its keys (real 3.5.1 and 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
etcd --data-dir data > log 2>&1 &
sleep 4; etcdctl put city Oslo; kill $!; wait
mv data/member bigdisk; ln -s $PWD/bigdisk data/member
etcd --data-dir data > log 2>&1 &
sleep 4; etcdctl get city; kill $!
