# args: --scene three-machines
# source: own output
unset ETCDCTL_ENDPOINTS
restart() { pkill -9 etcd; sleep 0.1; rm -rf default.etcd; etcd "$@" > log 2>&1 & sleep 3; }
post() { curl -s -o /dev/null -w '%{http_code}\n' localhost:2379/v3/kv/range -d '{"key":"aw=="}'; }
echo "--- enable-grpc-gateway"
restart 2> /dev/null; post
restart --enable-grpc-gateway=false 2> /dev/null; post
echo "--- max-learners"
learners() { for n in 1 2 3; do etcdctl member add l$n --learner --peer-urls http://10.9.9.$n:2380 &> /dev/null; done; etcdctl member list | grep -c true; }
learners
restart --max-learners 2 2> /dev/null; learners
echo "--- warning-apply-duration, warning-unary-request-duration"
restart 2> /dev/null; etcdctl put k v; grep -c 'apply request took too long' log; grep -c 'request stats' log
restart --warning-apply-duration 10us --warning-unary-request-duration 10us 2> /dev/null; etcdctl put k v; etcdctl get k > /dev/null
grep -q 'apply request took too long' log && echo "slow apply"; grep -q 'request stats' log && echo "slow request"
echo "--- auth-token-ttl"
restart --auth-token-ttl 5 2> /dev/null
etcdctl user add root:pw > /dev/null; etcdctl user grant-role root root > /dev/null; etcdctl auth enable
token=$(curl -s localhost:2379/v3/auth/authenticate -d '{"name":"root","password":"pw"}' | jq -r .token)
read_key() { curl -s localhost:2379/v3/kv/range -H "Authorization: $token" -d '{"key":"aw=="}' | jq -r '.message // "allowed"'; }
read_key; sleep 8; read_key
echo "--- initial-election-tick-advance (a single member always advances)"
three() {
  pkill -9 etcd; sleep 0.1; rm -rf *.etcd log
  for n in 1 2 3; do
    etcd --name m$n --listen-client-urls http://127.0.0.1:${n}2379 --advertise-client-urls http://127.0.0.1:${n}2379 \
      --listen-peer-urls http://127.0.0.1:${n}2380 --initial-advertise-peer-urls http://127.0.0.1:${n}2380 \
      --initial-cluster m1=http://127.0.0.1:12380,m2=http://127.0.0.1:22380,m3=http://127.0.0.1:32380 \
      --election-timeout 10000 "$@" >> log 2>&1 &
  done
  sleep 9.9; grep -c 'became leader' log
}
# Each run also bootstraps again after all data directories were deleted.
{ three; three --initial-election-tick-advance=false; three; } 2> /dev/null
