# args: --members 1 --profile 3.7
# source: recorded etcd 3.7.4
# Without any result the JSON is null (real 3.7.4).
etcdctl endpoint hashkv --rev=999 -w json 2>/dev/null
