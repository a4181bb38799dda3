#!/usr/bin/env bash
# Records the output of a real single-member etcd as a transcript like those in this directory:
#
#   record.sh "TITLE" [DIR OF etcd AND etcdctl] < LINES > 3.4/THEME/NAME.trycmd
#
# Every line is a command. All run in one shell, in one empty directory, with empty stdin. Values that
# vary between runs (ids, times, sizes) become `[..]`.
set -u
title=${1:?a title is wanted}
tools=${2:-/usr/bin}
work=$(mktemp -d)
mapfile -t lines
PATH=$tools:$PATH
etcd --name m1 --data-dir "$work/m1" --logger zap --log-level error \
  --initial-cluster m1=http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 \
  --listen-peer-urls http://127.0.0.1:2380 --initial-cluster-token etcd-lab \
  --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
  > "$work/log" 2>&1 &
etcd=$!
trap 'kill $etcd; wait $etcd 2> /dev/null; rm -rf "$work"' EXIT
# Wait until etcd has set the cluster version, which also adds a log entry.
sleep 7
kill -0 $etcd 2> /dev/null || { cat "$work/log" >&2; exit 1; }
mkdir "$work/cwd"
cd "$work/cwd" || exit 1
unset ETCDCTL_API

mask() {
  sed -E \
    -e 's/\b[0-9a-f]{15,16}\b/[..]/g' \
    -e 's/\b[0-9]{16,20}\b/[..]/g' \
    -e 's/("(raft_term|raftTerm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse|hash)"): ?[0-9]+/\1:[..]/g' \
    -e 's/("(RaftTerm|RaftIndex|RaftAppliedIndex|DBSize|Hash)" :) [0-9]+/\1 [..]/' \
    -e 's/"ts":"[^"]*"/"ts":"[..]"/' -e 's/"ts":[0-9.]+/"ts":[..]/' \
    -e 's/client-[0-9a-f-]{36}/client-[..]/' \
    -e 's/0xc000[0-9a-f]+/[..]/' \
    -e 's/^[0-9]{4}-[0-9]{2}-[0-9]{2} [0-9:.]+ /[..] /' \
    -e 's/, [0-9.]+ [kM]B, /, [..], /' \
    -e 's/took = [^ ]+/took = [..]/'
}

printf '# %s\n\n<!-- warm: true -->\n\n```console\n' "$title"
for line in "${lines[@]}"; do
  [ -n "$line" ] || continue
  eval "$line" > "$work/out" 2>&1 < /dev/null
  status=$?
  printf '$ %s\n' "$line"
  [ $status = 0 ] || printf '? %s\n' $status
  mask < "$work/out"
  [ -z "$(tail -c 1 "$work/out")" ] || echo
  echo
done
printf '```\n'
