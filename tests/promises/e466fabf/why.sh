check() { local filter=$1; shift; lab why --json "$@" | jq -e "$filter" || exit 1; }
check '.is_known == false and .written == null and .causes == []'
lab settle
etcdctl put plum 1
check '.is_known and .written == "yes"'
I=$(etcdctl endpoint status -w json | jq '.[0].Status.raftIndex')
check '.is_known and (tojson | contains("plum"))' entry $I
etcdctl del plum
check '.is_known and (tojson | contains("etcdctl del plum"))' key plum
check .is_known leader
lab kill m2
lab kill m3
etcdctl put a 1
check '([.causes[].command] | sort) == ["lab kill m2", "lab kill m3"] and all(.causes[]; .time_ms > 0)'
check '[.question, .summary, .check, .written | strings] | length == 4'
check '.steps != [] and all(.steps[]; has("time_ms") and has("text") and has("detail"))'
check '[.causes[].command] == ["lab kill m3"]' member m3
echo every answer has its fields
