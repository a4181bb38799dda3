# args: --scene stale-leader
# source: own output
# The majority has already committed another entry at this index, in a later term.
etcdctl put color red > /dev/null 2>&1
lab why --json > why.json
jq -r .written why.json
