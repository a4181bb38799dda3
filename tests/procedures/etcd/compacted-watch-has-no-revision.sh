# args: --profile 3.4
# source: own output
for value in 1 2 3; do etcdctl put a $value; done; etcdctl compact 3
etcdctl watch a --rev 1 -w json; echo "status $?"
