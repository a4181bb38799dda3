# args: --scene api-server
# source: own output
P=/api/v1/namespaces/default/configmaps
raw() { kubectl get --raw "$1"; }
for name in a b; do kubectl create configmap $name > /dev/null; done
old=$(raw $P | jq -r .metadata.resourceVersion)
token=$(raw "$P?limit=1" | jq -r .metadata.continue)
kubectl delete configmap b > /dev/null

echo '# Invalid options, and revisions in the future'
raw "$P?resourceVersion=1&resourceVersionMatch=Foo"
raw "$P?resourceVersion=0&resourceVersionMatch=Exact"
raw "$P?resourceVersion=5&continue=$token"
raw "$P?watch=1&sendInitialEvents=true"
raw "$P/a?resourceVersion=999999"
raw "$P?resourceVersion=999999&resourceVersionMatch=Exact"

echo '# A streaming list ends with a bookmark'
raw "$P?watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&timeoutSeconds=1" |
  jq -c '[.type, .object.metadata.name // .object.metadata.annotations]'

echo '# The cache serves old revisions until an API server announces a compaction'
now=$(etcdctl get x -w json | jq .header.revision)
etcdctl compact $now > /dev/null
raw "$P?resourceVersion=$old&resourceVersionMatch=Exact" | jq -c '[.items[].metadata.name]'
raw "$P?resourceVersion=$old&limit=2" | jq -c '[.items[].metadata.name]'
etcdctl put compact_rev_key $now > /dev/null; sleep 16
raw "$P?resourceVersion=$old&resourceVersionMatch=Exact"
raw "$P?limit=1&continue=$token" 2>&1 | cut -d. -f1

echo '# Metrics'
raw /metrics | grep -E '^apiserver_storage_objects.*"nodes"|^etcd_requests_total.*"delete".*"configmaps"'

echo '# Without a quorum only the cache answers'
token=$(raw "$P?limit=1" | jq -r .metadata.continue)
lab stop m2; lab stop m3; sleep 1
raw "$P?limit=1&continue=$token" | jq -r '.items[].metadata.name'
raw "$P/b?resourceVersion=0"
raw $P/a
