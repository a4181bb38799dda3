# args: --scene systemd-cluster
# source: own output
# The fields of `lab why --json` that docs/why.md lists.
ssh etcd-1 "sudo sed -i 's/--data-dir/--datadir/' /etc/systemd/system/etcd.service; sudo systemctl daemon-reload"
ssh etcd-1 sudo systemctl restart etcd 2> /dev/null
lab why --json > why.json
jq -c '[.is_known, .destroys, (.command, .retry | contains("restart etcd")), .repair != []]' why.json
jq -c '.files[] | select(.path | endswith("etcd.service")) | [.machine, any(.lines[]; .number > 0 and (.text | contains("--datadir")) and has("note"))]' why.json
jq -c '[(.question, .summary | type), all(.steps[]; has("time_ms") and has("text") and has("detail")), all(.causes[]; .time_ms > 0)]' why.json
