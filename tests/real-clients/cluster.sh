# Functions that the scripts in this directory share. Sourcing this file restarts the script in a
# private network namespace if the system allows that, and changes to an empty directory, $work.
# The directory is kept if the script fails.
set -euo pipefail

if [ -z "${ETCD_LAB_NAMESPACE:-}" ] && command -v ip > /dev/null &&
  unshare --map-root-user --net true 2> /dev/null; then
  ETCD_LAB_NAMESPACE=1 exec unshare --map-root-user --net \
    sh -c 'ip link set lo up && exec bash "$@"' sh "$0" "$@"
fi

examples=$(cd "$(dirname "$0")/../../docs/examples" && pwd)
work=$(mktemp -d)
cd "$work"
# Nothing here may go through a proxy or take the user's own endpoints and credentials.
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY KUBECONFIG \
  USE_EXISTING_CLUSTER "${!ETCDCTL_@}"

clean_up() {
  local status=$? running
  running=$(jobs -p)
  [ $status = 0 ] || echo "The logs are in $work" >&2
  # bash would report each killed job.
  exec 2> /dev/null
  # shellcheck disable=SC2086
  [ -z "$running" ] || { kill -9 $running; wait $running; } || true
  [ $status != 0 ] || rm -rf "$work"
}
trap clean_up EXIT

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# wait_for DESCRIPTION COMMAND...: repeats the command until it succeeds, for up to five minutes.
wait_for() {
  local description=$1 deadline=$((SECONDS + 300))
  shift
  until "$@" > last-attempt.log 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "timed out waiting for $description: $(tail -5 last-attempt.log)"
    sleep 1
  done
}

# The clients use fixed ports and delete keys, so they must never reach a server of the user's.
require_free_ports() {
  local port
  for port; do
    if (: < "/dev/tcp/127.0.0.1/$port") 2> /dev/null; then fail "port $port is in use"; fi
  done
}

# The client URL of member 1, 2 or 3. The first is etcd's default.
client_url() { echo "http://127.0.0.1:$((2369 + 10 * $1))"; }
peer_url() { echo "http://127.0.0.1:$((2370 + 10 * $1))"; }
is_healthy() { curl -sf -m 10 "$(client_url "$1")/health"; }

# start_member N: starts a member of the cluster that start_cluster has described.
start_member() {
  "$etcd" --name "$name_prefix$1" --data-dir "data-$1" --initial-cluster "$initial_cluster" \
    --listen-client-urls "$(client_url "$1")" --advertise-client-urls "$(client_url "$1")" \
    --listen-peer-urls "$(peer_url "$1")" --initial-advertise-peer-urls "$(peer_url "$1")" \
    >> "etcd-$1.log" 2>&1 &
  member_pids[$1]=$!
}

# start_cluster ETCD SIZE [NAME_PREFIX]: starts one process per member and waits for all of them.
start_cluster() {
  local n size=$2
  etcd=$1 name_prefix=${3:-m} initial_cluster=
  for n in $(seq "$size"); do
    require_free_ports $((2369 + 10 * n)) $((2370 + 10 * n))
    initial_cluster+=${initial_cluster:+,}$name_prefix$n=$(peer_url "$n")
  done
  for n in $(seq "$size"); do start_member "$n"; done
  for n in $(seq "$size"); do wait_for "member $n" is_healthy "$n"; done
}
