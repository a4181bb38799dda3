# args: --scene one-machine
# source: recorded etcd 3.7.4
# A member keeps its files through a move, a move back and a link, and a second one waits for them.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
keys() { etcd --data-dir $1 > log 2>&1 & sleep 3; etcdctl get '' --prefix --keys-only | xargs; kill $!; wait; }
etcd --data-dir data > log 2>&1 &
sleep 3; mv data old; etcdctl put a 1; mv old data; etcdctl put b 1
mv data/member/snap/db db; ln -s $PWD/db data/member/snap/db; etcdctl put c 1
mkdir other; ln -s $PWD/data/member other/member
timeout 2 etcdutl defrag --data-dir other 2> /dev/null; echo "status $?"
mv data last; etcdctl put d 1; kill $!; wait
keys last
keys data
