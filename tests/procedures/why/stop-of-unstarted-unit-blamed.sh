# args: --scene three-machines
# source: own output
# The unit has never run, so the stop changes nothing.
ssh controller-0 systemctl stop etcd
ssh controller-0 etcdctl get a > /dev/null 2>&1
lab why --json > why.json
printf 'blames the stop: '; jq -r '.causes[].command' why.json | grep -q 'systemctl stop' && echo yes || echo no
