# args: --profile 3.7 --quota 100000
# source: own output
# Two endpoints fail for an alarm, and the third because its member is down.
value=$(head -c 30000 /dev/zero | tr '\0' x)
for i in 1 2 3 4 5 6 7 8; do etcdctl put k $value; done > /dev/null 2>&1
lab kill m3
etcdctl --endpoints 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 endpoint health 2>&1 | grep -c 'unhealthy.*NOSPACE'
lab why --json > why.json
printf 'blames the kill: '; jq -r '.causes[].command' why.json | grep -q 'kill m3' && echo yes || echo no
printf 'names the alarm: '; jq -r '.summary, .steps[].text' why.json | grep -qiE 'alarm|NOSPACE|quota' && echo yes || echo no
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'no repair, or it works: '; { jq -e '.repair == null' why.json > /dev/null || etcdctl --endpoints 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 endpoint health > /dev/null 2>&1; } && echo yes || echo no
