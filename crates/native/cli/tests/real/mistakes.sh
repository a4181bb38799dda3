# Keys, revisions, transactions and leases, including common user errors.
e() {
  etcdctl "$@" 2>&1 | cat > out; status=${PIPESTATUS[0]}
  # Mask ids and times, which vary, and drop the help text, which is worded differently.
  { echo "\$ $*"; grep -v '^{"level"' out; } | sed -E '/^(NAME|Usage):/,$d
    s/ *\b[0-9a-f]{12,16}\b/ ID/g; s/[0-9]{17,20}/ID/g; s/127.0.0.1:[0-9]{4,}/HOST/g
    s/took( =)? [0-9.]+[mµ]?s/took TIME/; s/remaining.[0-9]+s/remaining(/
    s/^(ETCD_INITIAL_CLUSTER)=.*/\1/'
  echo "[$status]"
}
e put
e put a
e put a 1 2
e put a -- -1
e put a 2 --prev-kv
e put b 1 --ignore-value
e put a --ignore-value
e put a --ignore-lease
e put a 3 --lease=77
e put a 3 --lease=x
e get
e get a b c
e get a --rev=99
e get a --rev=-1
e get a --order=UP
e get a --order=DESCEND --sort-by=BAD
e get a -w json --hex
e get a -w fields
e get a -w nonsense
e get a --print-value-only --keys-only
e get a --count-only
e get a --count-only -w fields
e get a --consistency=x
e get a --prefix --from-key
e get a b --prefix
e del
e del a b c
e del a --prev-kv
e del a --prefix --from-key
e del nothing
e compaction
e compaction 99
e compaction x
e compaction 2
e compaction 2
e get a --rev=1
e lease grant
e lease grant x
e lease grant 0
e lease grant -5
e lease grant 1
e lease grant 9999999999
e lease revoke
e lease revoke 77
e lease revoke zz
e lease timetolive 77
e lease timetolive 77 -w json
e lease keep-alive --once 77
e lease nonsense
e nonsense
e --nonsense
e -w table put a 1
e -w table get a
e version --nonsense
e txn <<END
value("a") = "1"

put b 2
get b

del b

END
e txn <<END
nonsense

END
e txn <<END
val("a") = "1"

END
e alarm nonsense
e alarm list extra
e elect
e lock
e snapshot
e snapshot save
e check
e check nonsense
e endpoint
e endpoint nonsense
e make-mirror
e user add
e user add x < /dev/null
e user delete x
e user get x
e user grant-role x y
e user revoke-role x y
e role add
e role get x
e role delete x
e role grant-permission x read a
e role revoke-permission x a
e auth
e auth enable
