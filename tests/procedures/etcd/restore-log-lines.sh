# args: --members 1 --profile 3.7
# source: recorded etcd 3.7.4
# bbolt logs each opening of the database.
{ etcdctl put a 1; etcdctl snapshot save s.db; } > /dev/null 2>&1
etcdutl snapshot restore s.db --data-dir b --bump-revision 5 --mark-compacted 2>&1 | cut -f3
