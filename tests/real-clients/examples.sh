#!/usr/bin/env bash
# Runs one of the programs in docs/examples against both kinds of server, and checks its output:
# examples.sh LANGUAGE COMMAND...
# etcd-lab must be on the PATH.
source "$(dirname "$0")/cluster.sh"
language=$1
shift
export ETCD_LAB_STATE_DIR=$work/state

for server in etcd up; do
  require_free_ports 2379
  etcd-lab $server > $server.log 2>&1 &
  wait_for "etcd-lab $server" is_healthy 1
  timeout 300 "$@" > output.txt
  printf '%s: hello from %s\n' get "$language" watch "$language" | diff - output.txt ||
    fail "the $language example printed something else with etcd-lab $server"
  kill $!
  wait $! || true
  echo "$language with etcd-lab $server: ok"
done
