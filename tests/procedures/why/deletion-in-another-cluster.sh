# args: --scene systemd-cluster
# source: own output
# An unrelated etcd on the spare machine has had a key of the same name.
ssh etcd-4 'nohup etcd --data-dir /root/scratch > log 2>&1 &'
sleep 3
ssh etcd-4 etcdctl put job 1
ssh etcd-4 etcdctl del job
etcdctl get job
lab why --json > why.json
printf 'blames the other cluster: '; jq -r '.causes[].command' why.json | grep -q etcd-4 && echo yes || echo no
