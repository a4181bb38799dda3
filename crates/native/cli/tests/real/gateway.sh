# Calls to the gRPC gateway. Ids, terms, sizes and transport details are not compared.
C="curl -s -i http://127.0.0.1:${PORT:-2379}"
f() {
  sed 's/}Grpc-Trailer.*/}/; s/"revision":"[0-9]*"/R/; s/"raft_term":"[0-9]*"/T/
    s/"[a-z]*_id":"[0-9]*"/ID/g; s/"ID":"[0-9]\{9,\}"/ID/g; s/"name":"[md][a-z0-9]*",//
    s/"\(dbSize[A-Za-z]*\|leader\|raft[A-Za-z]*\)":"[0-9]*"/"\1"/g; s/127.0.0.1:[0-9]*/HOST/g' |
    tr -d '\r' | grep -vE '^(Date|Content-Length|Trailer|Transfer-Encoding|Grpc-Trailer-Content-Type):|^$'
  echo
}
for p in v3 v3beta v3alpha; do $C/$p/kv/range -d '{"key":"Zm9v"}' | f; done
$C/v3/kv/range -d '{"key":"%%"}' | f
$C/v3/kv/range -d 'nonsense' | f
$C/v3/nope -d '{}' | f
$C/v3/kv/range | f
$C/v3/lease/revoke -d '{"ID":"9"}' | f
$C/v3/kv/put -d '{"key":"Zm9v","value":"YmFy"}' | f
$C/v3/kv/range -d '{"key":"Zm9v","bogus":1}' | f
$C/v3/kv/range -d '{"key":"Zm9v","limit":"x"}' | f
$C/v3/kv/range -d '{"key":"Zm9v","limit":1.5}' | f
$C/v3/kv/range -d '{"key":7}' | f
$C/v3/kv/range -d '{"key":"Zm9v","sort_order":"DESCEND","keys_only":true}' | f
$C/v3/kv/range -d '{"key":"Zm9v","sort_order":"BAD"}' | f
$C/v3/kv/range -d '{"key":"Zm9v","count_only":"true"}' | f
$C/v3/kv/txn -d '{"compare":[{"result":"EQUAL","target":"CREATE","key":"Zm9v","createRevision":"2"}],"success":[{"requestPut":{"key":"Zm9v","value":"YmFy"}}],"failure":[{"request_range":{"key":"Zm9v"}}]}' | f
$C/v3/auth/status -d '{}' | f
$C/v3/maintenance/status -d '{}' | f
$C/v3/lease/grant -d '{"TTL":100,"ID":7}' | f
$C/v3/lease/keepalive -d '{"ID":7}' | f
$C/v3/lease/timetolive -d '{"ID":7,"keys":true}' | f
$C/v3/kv/lease/timetolive -d '{"ID":7,"keys":true}' | f
$C/v3/kv/deleterange -d '{"key":"Zm9v","prev_kv":true}' | f
$C/v3/kv/compaction -d '{"revision":999}' | f
$C/v3/auth/user/add -d '{"name":"root","password":"x"}' | f
$C/v3/auth/user/list -d '{}' | f
$C/v3/cluster/member/list -d '{}' | f
$C/v3/kv/range -d '' | f
$C/v3/kv/range -X PUT -d '{"key":"Zm9v"}' | f
