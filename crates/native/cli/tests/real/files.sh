# Snapshots and data directories, with etcdctl and, if the release has it, etcdutl.
e() {
  timeout 8 "$@" 2>&1 | cat > out; status=${PIPESTATUS[0]}
  # Mask ids and times, which vary, and drop the help text, which is worded differently.
  { echo "\$ $*"; grep -vE '^(\{"level"|[0-9-]{10}T)' out; } | sed -E '/^(NAME|Usage):/,$d
    s/ *\b[0-9a-f]{12,16}\b/ ID/g; s/[0-9]{17,20}/ID/g; s/127.0.0.1:[0-9]{4,}/HOST/g
    s/took( =)? [0-9.]+[mµ]?s/took TIME/; s/remaining.[0-9]+s/remaining(/
    s/^(ETCD_INITIAL_CLUSTER)=.*/\1/'
  echo "[$status]"
}
c() { e etcdctl "$@"; }
u() { command -v etcdutl > /dev/null && e etcdutl "$@"; }
for i in 1 2 3 4 5 6 7; do etcdctl put key$i value$i > /dev/null; done
etcdctl del key3 > /dev/null
c snapshot save a.db
c snapshot save /no/such/folder/a.db
c snapshot save
c snapshot status
c snapshot status none.db
echo nonsense > bad.db
c snapshot status bad.db
u snapshot
u snapshot status
u snapshot status none.db
u snapshot status bad.db
u snapshot status a.db -w nonsense
u snapshot restore
u snapshot restore none.db
u snapshot restore bad.db
u snapshot restore a.db --data-dir new --name m9 --initial-cluster m1=http://127.0.0.1:9
u snapshot restore a.db --data-dir new --name m1 --initial-cluster m1=http://127.0.0.1:9 --initial-advertise-peer-urls http://127.0.0.1:8
u snapshot restore a.db --nonsense
u defrag
u nonsense
u --nonsense
u hashkv none.db
u hashkv a.db --rev 99
u migrate
u migrate --data-dir none --target-version 3.5
u migrate --data-dir none --target-version x
u backup
ls
c endpoint status | cut -d, -f1,3,5-7
c endpoint hashkv nonsense
c defrag
c defrag nonsense
c alarm list
