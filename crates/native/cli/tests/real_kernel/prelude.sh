# The functions that a sequence calls. The same text runs in the lab and on the real system, after
# `service` and `operator` were defined. Only lines that start with @ are compared.
export LC_ALL=C ETCDCTL_ENDPOINTS=$CLIENT ETCDCTL_COMMAND_TIMEOUT=3s
umask 022
running=
puts=0

start() {
    user=$1
    shift
    : > "$TOP/log"
    rm -f "$TOP/pid"
    $user sh -c 'echo $$ > "$0"; exec etcd "$@"' "$TOP/pid" --data-dir data "$@" \
        --heartbeat-interval 20 --election-timeout 100 \
        --listen-client-urls "$CLIENT" --advertise-client-urls "$CLIENT" \
        --listen-peer-urls "$PEER" > "$TOP/log" 2>&1 &
    job=$!
    tries=0
    while kill -0 $job 2> /dev/null && ! grep -q 'serving.* client' "$TOP/log" && [ $tries -lt 200 ]; do
        sleep 0.05
        tries=$((tries + 1))
    done
    sleep 0.1
    if kill -0 $job 2> /dev/null; then
        running=$(cat "$TOP/pid")
        # The lab does not prepare the next WAL file ahead of time.
        operator rm -f data/member/wal/0.tmp wal/0.tmp
        if [ $tries -lt 200 ]; then echo '@ ready'; else echo '@ never ready'; fi
    else
        wait $job
        echo "@ exited with $?"
        grep -E '"(fatal|panic)"| C \| |^panic' "$TOP/log" | cut -c 1-300
    fi
}

stop() {
    [ -z "$running" ] || { kill $running; wait $job; }
    running=
}

crash() {
    [ -n "$running" ] || return 0
    # On a busy disk, the last batch commit can take much longer than its interval.
    sleep 2
    kill -9 $running
    wait $job
    running=
    # A restart would hide a stale database, because it replays the WAL.
    operator cat data/member/snap/db > "$TOP/killed" &&
        $UTL snapshot status "$TOP/killed" 2> /dev/null | awk -F ', ' '{ print "@ revision", $2 }'
}

put() {
    puts=$((puts + 1))
    # The pause lets etcd commit its database, which it does every 100 ms.
    [ -z "$running" ] || { etcdctl put key$puts value; echo "@ status $?"; sleep 0.25; }
}

get() {
    [ -z "$running" ] || etcdctl get --prefix key --keys-only | sed 's/^/@ /'
}

tree() {
    operator find . 2> /dev/null | sort | operator xargs stat -c "@ $FORMAT" 2> /dev/null
}
