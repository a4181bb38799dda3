#!/bin/bash
# Records the output of real etcd for the scripts in this directory: record.sh 3.6 BIN_DIR [NAME...]
# Each script gets a fresh single-member cluster on loopback and an empty working directory.
release=$1 bin=$2 here=$(cd "$(dirname "$0")" && pwd) port=${PORT:-41379}
shift 2
[ $# = 0 ] && set -- $(cd "$here" && ls *.sh | grep -v record.sh | sed 's/\.sh$//')
export PORT=$port
peer=http://127.0.0.1:$((port + 1)) client=http://127.0.0.1:$port
for name; do
  dir=$(mktemp -d)
  cd "$dir" || exit 1
  printf '#!/bin/sh\nexec %s/etcdctl --endpoints=127.0.0.1:%s "$@"\n' "$bin" "$port" > etcdctl
  chmod +x etcdctl
  "$bin/etcd" --name m1 --data-dir m1.etcd --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "m1=$peer" \
    > etcd.log 2>&1 &
  etcd=$!
  until curl -s "$client/health" | grep -q true; do sleep 0.1; done
  mkdir work && cd work && PATH=$dir:$bin:$PATH bash "$here/$name.sh" > "$here/$name.$release.txt"
  kill $etcd; wait $etcd 2> /dev/null
  rm -r "$dir"
done
