# args: --profile 3.7
# source: own output
# The faults and the failed command are on one line.
lab kill m2; lab kill m3; etcdctl put a 1 > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
jq -r '.retry // empty' why.json > retry.sh; source retry.sh > /dev/null 2>&1
etcdctl put b 2 2>&1 | tail -1
etcdctl get a --print-value-only 2>&1 | tail -1
