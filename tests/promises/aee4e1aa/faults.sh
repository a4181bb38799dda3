etcdctl put name "$(cat /tmp/name.txt)" &&
  lab partition 'm5|m1,m2,m3,m4' && lab heal && lab reseed 7 &&
  lab kill m4 && lab upgrade m4 3.7 && lab start m4 && lab settle &&
  lab corrupt m5 && etcdctl get name
