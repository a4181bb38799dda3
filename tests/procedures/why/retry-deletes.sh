# args: --profile 3.7
# source: own output
# The question is about the get. The repair must not delete keys without saying so.
etcdctl put jobs/1 a
lab kill m1
etcdctl del --prefix jobs/ > /dev/null 2>&1; etcdctl get other > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
jq -r '.retry // empty' why.json > retry.sh; source retry.sh > /dev/null 2>&1
printf 'the key is kept, or the loss is announced: '; { jq -e '.destroys != null' why.json > /dev/null || etcdctl --endpoints 127.0.0.1:22379 get jobs/1 | grep -q jobs; } && echo yes || echo no
