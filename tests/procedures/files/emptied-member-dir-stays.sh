# args: --scene one-machine
# source: recorded etcd 3.7.4
# An emptied member directory still exists, so restored files can be moved into it (real 3.5.1 and 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
etcd --data-dir data > log 2>&1 &
sleep 4; etcdctl put city Oslo; etcdctl snapshot save s.db > /dev/null 2>&1; kill $!; wait
etcdutl snapshot restore s.db --data-dir fresh 2> /dev/null
rm -rf data/member/*
mv fresh/member/* data/member/
etcd --data-dir data > log 2>&1 &
sleep 4; etcdctl get city; kill $!
