# Watches, locks and elections.
e() {
  timeout 8 etcdctl "$@" 2>&1 | cat > out; status=${PIPESTATUS[0]}
  # Mask ids and times, which vary, and drop the help text, which is worded differently.
  { echo "\$ $*"; grep -v '^{"level"' out; } | sed -E '/^(NAME|Usage):/,$d
    s/ *\b[0-9a-f]{12,16}\b/ ID/g; s/[0-9]{17,20}/ID/g; s/127.0.0.1:[0-9]{4,}/HOST/g
    s/took( =)? [0-9.]+[mµ]?s/took TIME/; s/remaining.[0-9]+s/remaining(/
    s/^(ETCD_INITIAL_CLUSTER)=.*/\1/'
  echo "[$status]"
}
for i in 1 2 3; do etcdctl put a$i $i > /dev/null; done
etcdctl del a2 > /dev/null
e watch a b c
e watch a --rev=x
# A watch runs until it is killed, so its exit status comes from timeout.
w() {
  echo "$ watch $*"
  timeout 1 etcdctl watch "$@" > out 2>&1
  echo "[$?]"; grep -v '^{"level"' out | sed -E 's/[0-9]{17,20}/ID/g'
}
w a --prefix --rev=1
w a --prefix --rev=1 --prev-kv
w a2 --rev=2
w a1 a3 --rev=2
w a --prefix --rev=2 -w json
w a --prefix --rev=2 -w fields
w a --prefix --rev=2 -- sh -c 'echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE $ETCD_WATCH_REVISION'
w a1 --rev=2 -- false
etcdctl compaction 4 > /dev/null
w a --prefix --rev=2
w a --prefix --rev=4
e lock
e lock l echo held
e lock l sh -c 'exit 3'
e lock l sh -c 'etcdctl get l --prefix --keys-only | sed "s/[0-9a-f]*$//"'
e lock l --ttl=x
e lock l nosuchprogram
e elect
e elect e x y
e txn --interactive=false nonsense
e put long --lease=$(etcdctl lease grant 100 | cut -d' ' -f2) < /dev/null
echo from stdin | e put stdin
e get stdin
printf 'two\nlines' | e put stdin
e get stdin
etcdctl get stdin --print-value-only | od -c
e get a --prefix --limit=2 --sort-by=MODIFY --order=DESCEND
e get a --prefix --min-create-rev=4
e get a1 a3 --keys-only
e get a1 --from-key --count-only -w fields
e get a1 -w json
e get a --prefix --stream
for words in --order=ASCEND '--order=ASCEND --sort-by=MODIFY' '--order=DESCEND --max-mod-rev=9' --min-create-rev=1 \
  '--limit=1 -w fields' '--count-only -w fields' --keys-only --rev=99; do
  e get a --prefix --stream $words
done
