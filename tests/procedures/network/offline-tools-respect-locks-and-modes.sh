# args: --profile 3.7 --members 1
# source: own output
d=/var/lib/etcd/m1.data
# A snapshot inside the data directory is not locked, and a restore copies the database without a lock.
etcdctl snapshot save $d/s.db > /dev/null 2>&1; etcdutl snapshot status $d/s.db > /dev/null; echo "snapshot: $?"
etcdutl snapshot restore $d/member/snap/db --skip-hash-check --data-dir r 2> /dev/null; echo "restore: $?"
stat -c '%a %n' r r/member r/member/{snap,wal} r/member/*/*
ln -s $d/member/snap/db link; timeout 20 etcdutl snapshot status link; echo "status: $?"
etcdutl hashkv $d/member/snap/db 2>&1 | head -n 1
etcdutl migrate --data-dir $d --target-version 3.6 --timeout 1s 2>&1 | grep -o '"error": .*'
etcdutl hashkv $d/member/snap/db > /dev/null & sleep 2; lab stop m1 > /dev/null; wait $!; echo "after the stop: $?"
