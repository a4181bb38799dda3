# args: --scene one-machine
# source: documentation the etcdctl and etcdutl sources at each tag
# A backported flag or command is unknown to the patch before it.
get() { wget -qO- https://github.com/etcd-io/etcd/releases/download/v$1/etcd-v$1-linux-amd64.tar.gz | tar xz; mv etcd-v$1-linux-amd64 $1; }
has() { [ -d $1 ] || get $1; echo "$1 $3: $($1/$2 --help 2>&1 | grep -c -e "$3")"; }
for v in 3.4.23 3.4.24; do has $v 'etcdctl get' --count-only; done
for v in 3.4.26 3.4.27 3.5.9 3.5.10; do has $v 'etcdctl snapshot restore' --bump-revision; done
for v in 3.5.5 3.5.6; do has $v 'etcdctl del' --range; done
for v in 3.5.17 3.5.18 3.6.1; do has $v etcdutl '^  check'; done
