# args: --scene systemd-growing
# source: own output
# The error does not name the flag. An answer that claims to know must.
ssh etcd-2 timeout 3 etcd --data-dir d --auth-token none > /dev/null 2>&1
lab why --json > why.json
printf 'names the flag, or admits that it cannot tell: '
{ jq -e '.is_known == false' why.json > /dev/null || jq -r '.summary, .steps[].text, .files[].lines[].text' why.json | grep -q auth-token; } && echo yes || echo no
