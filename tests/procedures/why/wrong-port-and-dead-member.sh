# args: --profile 3.7
# source: own output
# One endpoint has a wrong port, and the member of another is down.
lab kill m2
etcdctl --endpoints 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:9999 endpoint health > /dev/null 2>&1
lab why --json > why.json
printf 'blames the kill: '; jq -r '.causes[].command' why.json | grep -q 'kill m2' && echo yes || echo no
printf 'names the port: '; jq -r '.summary, .steps[].text' why.json | grep -q 9999 && echo yes || echo no
