# Permissions with auth enabled: anonymous clients, a user without a role, a user with one key, root.
e() {
  etcdctl "$@" 2>&1 | cat > out; status=${PIPESTATUS[0]}
  # Mask ids and times, which vary, and drop the help text, which is worded differently.
  { echo "\$ $*"; grep -v '^{"level"' out; } | sed -E '/^(NAME|Usage):/,$d
    s/ *\b[0-9a-f]{12,16}\b/ ID/g; s/[0-9]{17,20}/ID/g; s/127.0.0.1:[0-9]{4,}/HOST/g
    s/took( =)? [0-9.]+[mµ]?s/took TIME/; s/remaining.[0-9]+s/remaining(/
    s/^(ETCD_INITIAL_CLUSTER)=.*/\1/'
  echo "[$status]"
}
e put app/a 1
e put other 2
lease=$(etcdctl lease grant 600 | cut -d' ' -f2)
own=$(etcdctl lease grant 600 | cut -d' ' -f2)
e put other 2 --lease=$lease
e put app/b 3 --lease=$own
e user add root:r
e user add ann:a
e user add bob:b --no-password
e user add eve:e
e role add app
e role grant-permission app readwrite app/ --prefix
e role grant-permission app read other
e user grant-role ann app
e user grant-role root root
e auth enable
e auth enable --user root:r
for user in '' eve:e ann:a ann:wrong root:r; do
  echo "== as $user"
  [ -n "$user" ] && export ETCDCTL_USER=$user
  e get app/a
  e get other
  e get '' --prefix --keys-only
  e put app/c 1
  e put other 3
  e del other
  e txn <<END
mod("other") > "0"

put app/d 1

get other

END
  e lease list
  e lease timetolive $lease
  e lease timetolive $lease --keys
  e lease timetolive $own --keys
  e lease keep-alive --once $lease
  e lease revoke $own
  e lease grant 60
  e put app/x 1 --lease=$lease
  e compaction 2
  e member list
  e member add m2 --peer-urls=http://127.0.0.1:9 --learner
  e alarm list
  e alarm disarm
  e defrag
  e user list
  e user get ann
  e user get eve
  e role get app
  e role list
  e user passwd eve --interactive=false < /dev/null
  e auth status
  e endpoint health
  e check datascale --load=zzz
done
e auth disable
unset ETCDCTL_USER
e get app/a
