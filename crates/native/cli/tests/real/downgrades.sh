# Downgrade commands, as far as they work on a single member.
e() {
  etcdctl "$@" 2>&1 | cat > out; status=${PIPESTATUS[0]}
  # Mask ids and times, which vary, and drop the help text, which is worded differently.
  { echo "\$ $*"; grep -v '^{"level"' out; } | sed -E '/^(NAME|Usage):/,$d
    s/ *\b[0-9a-f]{12,16}\b/ ID/g; s/[0-9]{17,20}/ID/g; s/127.0.0.1:[0-9]{4,}/HOST/g
    s/took( =)? [0-9.]+[mµ]?s/took TIME/; s/remaining.[0-9]+s/remaining(/
    s/^(ETCD_INITIAL_CLUSTER)=.*/\1/'
  echo "[$status]"
}
e downgrade
e downgrade validate
e downgrade validate 3.0
e downgrade validate x
for to in 3.3 3.4 3.5 3.6 3.7 3.8; do e downgrade validate $to; done
for to in 3.3 3.4 3.5 3.6; do e downgrade enable $to; done
e downgrade validate 3.4
e downgrade cancel
e downgrade cancel
