# args: --profile 3.7 --members 1
# source: own output
k=$(printf 'k\377') v=$(printf '\376')
etcdctl put "$k" "$v"; etcdctl put "$(printf 'k\376')" other
etcdctl get "$k" "$k$k" --hex
printf 'value("k\\xff") = "\\xfe"\n\nput "t\\xff" \375\n\n\n' | etcdctl txn
etcdctl get t --prefix --hex
ETCDCTL_WATCH_KEY=$k timeout 1 etcdctl watch --rev 1 --hex
etcdctl lock "$k" -- sh -c 'printf "%s %s" "${ETCD_LOCK_KEY%/*}" "$1" | xxd -p' sh "$v"
etcdctl role add r; etcdctl role grant-permission r read "$k" --prefix
etcdctl role get r -w json | jq -c '.perm[0] | [.key, .range_end]'
etcdctl del "$k"
etcdctl snapshot save "$k.db" 2> /dev/null | head -n 1 | xxd -p; ls "$k.db" | wc -l
