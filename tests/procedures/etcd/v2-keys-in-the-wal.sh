# args: --scene one-machine
# source: documentation etcd 3.5.33 check_command.go and 3.6.1 apply_v2.go
# A deleted v2 key that is still in the WAL passes the older check and makes 3.6 panic, until a snapshot covers it.
get() { wget -qO- https://github.com/etcd-io/etcd/releases/download/v$1/etcd-v$1-linux-amd64.tar.gz | tar xz; mv etcd-v$1-linux-amd64 $1; }
get 3.5.21; get 3.5.33; get 3.6.1
3.5.21/etcd --data-dir d --enable-v2 > log 2>&1 &
sleep 3; for words in 'set /k 1' 'rm /k'; do ETCDCTL_API=2 3.5.21/etcdctl $words > /dev/null; done; kill $!; wait
3.5.21/etcdutl check v2store --data-dir d
3.5.33/etcdutl check v2store --data-dir d; echo "rc $?"
cp -r d copy; timeout 5 3.6.1/etcd --data-dir copy > log 2>&1; echo "rc $?"; grep '^panic' log
3.5.33/etcd --data-dir d --snapshot-count 1 > log 2>&1 &
sleep 3; 3.5.33/etcdctl put k v; sleep 1; kill $!; wait
3.5.33/etcdutl check v2store --data-dir d
3.6.1/etcd --data-dir d > log 2>&1 &
sleep 3; 3.6.1/etcdctl get k --print-value-only; kill $!
