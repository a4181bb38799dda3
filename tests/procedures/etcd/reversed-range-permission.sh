# args: --members 1 --profile 3.7
# source: recorded etcd 3.7.4
# A reversed range that starts outside the permission is denied (real 3.7.4).
{ etcdctl user add root:pw; etcdctl user add eve:pw; etcdctl role add app; etcdctl role grant-permission app readwrite /app --prefix; etcdctl user grant-role eve app; etcdctl auth enable; } >/dev/null 2>&1
etcdctl --user eve:pw del /svc/b /app/ --range 2>&1 | tail -1
