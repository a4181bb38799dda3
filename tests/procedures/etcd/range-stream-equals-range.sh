# args: --profile 3.7 --members 3
# source: own output
for i in $(seq 35); do etcdctl put k$i $i > /dev/null; done
for options in '' '--limit 12' '--limit 10' '--rev 20' '--count-only' '--consistency s --keys-only'; do
  cmp <(etcdctl get k --prefix $options -w fields) <(etcdctl get k --prefix --stream $options -w fields) && echo same
done
etcdctl get k --prefix --stream --rev 99 2>&1 | tail -n 1
curl -s 127.0.0.1:2379/metrics | grep 'started_total.*RangeStream'
