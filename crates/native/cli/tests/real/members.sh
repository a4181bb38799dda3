# Adding and removing members, as learners and as voters.
e() {
  etcdctl "$@" 2>&1 | cat > out; status=${PIPESTATUS[0]}
  # Mask ids and times, which vary, and drop the help text, which is worded differently.
  { echo "\$ $*"; grep -v '^{"level"' out; } | sed -E '/^(NAME|Usage):/,$d
    s/ *\b[0-9a-f]{12,16}\b/ ID/g; s/[0-9]{17,20}/ID/g; s/127.0.0.1:[0-9]{4,}/HOST/g
    s/took( =)? [0-9.]+[mµ]?s/took TIME/; s/remaining.[0-9]+s/remaining(/
    s/^(ETCD_INITIAL_CLUSTER)=.*/\1/'
  echo "[$status]"
}
e member add
e member add m2
e member add m2 --peer-urls=nonsense
e member add m2 --peer-urls=http://127.0.0.1:9 --learner
sleep 1.1
e member add m2 --peer-urls=http://127.0.0.1:9 --learner
e member add m3 --peer-urls=http://127.0.0.1:10 --learner
id=$(etcdctl member list | grep :9 | cut -d, -f1)
e member promote $id
e member promote 77
e member promote x
e member update $id --peer-urls=http://127.0.0.1:11
e member update $id
e member update 77 --peer-urls=http://127.0.0.1:12
etcdctl member list | cut -d, -f2-6 | sed -E 's/127.0.0.1:41[0-9]+/HOST/g; s/127.0.0.1:23[0-9]+/HOST/g' | sort
e member remove 77
e member remove
e member remove $id
e member remove $id
e move-leader 77
e move-leader
