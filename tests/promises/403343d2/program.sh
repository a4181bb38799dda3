# A teacher's or tester's bash script. `LAB` is the program, and the working directory is empty.
here=$(dirname "$0"); data=$here/data; course=$here/lessons; failed=0
lab() { "$LAB" "$@" 2>/dev/null; }
status() { lab "$@" >/dev/null; echo $?; }
flat() { tr '\n' ' ' | sed 's/ *$//'; }
# is CLAIM ACTUAL EXPECTED
is() { [[ $2 == "$3" ]] || { echo "$1: $2 is not $3"; failed=1; }; }
# The values of a jq filter on one line.
json() { printf '%s\n' "jq -r '[$1] | map(tostring) | join(\" \")' <<'END'" "$(cat)" END | lab sh --members 1; }

is "a demonstration that was saved as a lesson" "$(status lessons check "$data/demonstration.zip")" 0

# lines LINE...: what the lines after ANSWER print. They begin with m1 as the leader.
lines() { printf '%s\n' 'etcdctl --endpoints 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 move-leader $(etcdctl member list | grep " m1," | cut -d, -f1)' 'lab settle' "$@" | lab sh --profile 3.7 | sed '0,/^ANSWER$/d' | flat; }
quick='etcdctl --command-timeout 300ms put a 1 >/dev/null 2>&1 && echo quick || echo slow'
is "lab latency" "$(lines 'echo ANSWER' "$quick" 'lab latency m1 m2,m3 200ms >/dev/null' "$quick" 'etcdctl put a 2')" "quick slow OK"
is "lab latency: one near member is a quorum" "$(lines 'lab latency m1 m3 200ms' 'echo ANSWER' "$quick")" quick
is "lab latency: heal leaves it, off ends it" "$(lines 'lab latency m2,m3 m1 200ms' 'lab heal' 'echo ANSWER' "$quick" '{ lab latency m1 m2,m3 off; sleep 3; } >/dev/null' "$quick")" "slow quick"
is "lab latency: from 5ms to 10s" "$(status sh -c 'lab latency m1 m2 5ms && lab latency m1 m3 10s')" 0
is "lab zone" "$(lines 'lab zone eu m1' 'lab zone us m2,m3' 'lab latency eu us 200ms' 'echo ANSWER' "$quick" 'lab zone us none >/dev/null; lab latency eu us off >/dev/null 2>&1 || echo dissolved')" "slow dissolved"
is "lab zone and latency: machines" "$(status sh --scene systemd-cluster -c 'lab zone eu etcd-1,etcd-2 && lab latency eu etcd-3 80ms')" 0
leads='etcdctl --endpoints 127.0.0.1:22379 endpoint status -w json | jq ".[0].Status | .leader == .header.member_id"'
is "lab timeout: ignored under a leader" "$(lines 'sleep 1' 'echo ANSWER' 'lab timeout m2 >/dev/null && sleep 5' "$leads")" false
is "lab timeout: several members" "$(lines 'lab kill m1' 'lab timeout m2,m3 && sleep 20 && echo ANSWER' 'etcdctl --endpoints 127.0.0.1:22379 put a 1')" OK

# why SCENE SUBJECT LINE...: the answer after these lines.
why() { printf '%s\n' "${@:3}" 'echo ANSWER' "lab why --json $2" | lab sh ${1:+--scene "$1"} | sed '0,/^ANSWER$/d'; }
is "why: the new fields of a write" "$(why '' '' 'etcdctl put a 1' | json '.command, (.files | length), .repair, .destroys, has("retry")')" "etcdctl put a 1 0 null null true"
is "why: no command" "$(why '' leader 'sleep 5' | json .command)" null
mistake=("ssh etcd-1 \"sudo sed -i 's/--data-dir/--datadir/' /etc/systemd/system/etcd.service; sudo systemctl daemon-reload\"" 'ssh etcd-1 sudo systemctl restart etcd'); why systemd-cluster '' "${mistake[@]}" >why.json
is "why: files" "$(json '.is_known, any(.files[]; .machine == "etcd-1" and .path == "/etc/systemd/system/etcd.service" and any(.lines[]; .number > 0 and (.text | contains("--datadir")) and has("note")))' <why.json)" "true true"
is "why: command, retry and destroys" "$(json '(.command, .retry | contains("restart etcd")), .destroys' <why.json)" "true true null"
is "why: the repair works" "$({ printf '%s\n' "${mistake[@]}"; json '.repair + [.retry] | join("\n")' <why.json; echo 'sleep 10; ssh etcd-1 systemctl is-active etcd'; } | lab sh --scene systemd-cluster | tail -n 1)" active
is "why kubernetes" "$(why kubeadm kubernetes 'mv /etc/kubernetes/manifests/etcd.yaml /root/' 'sleep 60' | json '.is_known, (.causes | tojson | contains("etcd.yaml"))')" "true true"

ask() { lab puzzles ask "$1" --json | json "$2"; }; plain=$(ask '1 1 2 / 1 1 / 1' .logs)
is "ask: logs" "$(ask "$plain" '(.can_win | join(",")), .safe_through')" "m1,m2 2"
for logs in 'S1: 1, 1, 2\nS2: 1, 1\nS3: 1' '[1,1,2], [1,1], [1]' '1 1 2 / 1 1 - / 1 - -' '|  | 1 | 2 | 3 |\n|---|---|---|---|\n| S1 | 1 | 1 | 2 |\n| S2 | 1 | 1 | |\n| S3 | 1 | | |' 'S1\t1\t1\t2\nS2\t1\t1\t\nS3\t1\t\t'; do
  is "ask: pasted as $logs" "$(ask "$(printf '%b' "$logs")" .logs)" "$plain"
done
is "ask: tN and cN" "$(ask '1 1 2 t3 / 1 1 c2 / 1' .logs)" "$(ask '1 1 2 term=3 / 1 1 commit=2 / 1' .logs)"
is "ask: an ambiguous text" "$(status puzzles ask '1 - 2')" 2
is "ask: cannot happen" "$(ask '1 1 / 1 2 / 1 3' '.can_happen, any(.violations[]; .invariant == "election-restriction"), (.can_win | length), .safe_through')" "no true 0 0"
is "ask: can happen" "$(ask '1 1 2 / 1 1 / 1' '.can_happen, (.history | length > 0)')" "yes true"
is "ask: its history runs" "$({ echo 'set -e'; ask '1 1 2 / 1 1 / 1' '.history | join("\n")'; echo 'echo done'; } | lab sh --members 3 | tail -n 1)" done

# spoil FILE SED ARGUMENT...: the status of a check after an edit.
spoil() { rm -rf lessons; cp -r "$course" lessons; sed -i "$2" "lessons/$1"; status "${@:3}" lessons; }
is "lessons check: id, follow, offer, fallback, requests, a timed lesson, an exam of drills" "$(status lessons check "$course")" 0
is "lessons check --mutations" "$(status lessons check --mutations --lesson quince "$course")" 0
is "received: a request that the solution lacks" "$(spoil quince-in-stock/lesson.toml 's/value=6/value=4/' lessons check --lesson quince)" 1
is "etcdctl: a flag that the solution lacks" "$(spoil quince-in-stock/lesson.toml 's/(get, write-out=json/(get, write-out=table/' lessons check --lesson quince)" 1
is "fallback" "$(spoil quince-in-stock/lesson.toml '/^fallback/d' lessons check --lesson quince)" 1
is "lessons new" "$(status lessons new mine) $(status lessons check mine)" "0 0"

is "drills check --lessons" "$(status drills check --lessons "$course")" 0
is "drills check --quick" "$(status drills check --quick --seed 2 --profile 3.7 --lessons "$course" shop-first shop-clear)" 0
is "drills check: a wrong answer that passes" "$(spoil drills/shop.toml 's|^typed = "echo 41"|typed = "echo 42"|' drills check --quick shop-price --lessons)" 1
is "drills check: a change that passes needs an excuse" "$(spoil drills/shop.toml '/^excuses/d' drills check shop-lease --lessons) $(status drills check --quick shop-lease --lessons lessons)" "1 0"
is "drills coverage" "$(status drills coverage --lessons "$course")" 0
try() { printf '%b\n' "$2" | status drills try "$1" --lessons "$course"; }
is "drills try --lessons" "$(lab drills try --lessons "$course" | grep -cE '^shop-(first|price|clear|v2|lease)\b')" 5
is "drills try: judged by the request" "$(try shop-first 'etcdctl txn <<END\nversion("/till") = "0"\n\nput /till ann\n\n\nEND') $(try shop-first 'etcdctl put /till ann')" "0 1"
is "drills try: a look-up" "$(try shop-price 'etcdctl get /price --print-value-only') $(try shop-price 'lab answer answer 42') $(try shop-price 'echo 42 > answer.txt') $(try shop-price 'echo 41')" "0 0 0 1"
is "drills try: v2" "$(try shop-v2 'etcdctl set /sign open')" 0
is "drills try --set" "$(yes skip | status drills try --set --lessons "$course")" 1
lab drills try | cut -d' ' -f1 >drills.txt; is "the ids of the built-in drills" "$(grep -vxFf drills.txt "$data/drills.txt" | flat)" ""

exit $failed
