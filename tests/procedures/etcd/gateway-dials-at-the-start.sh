# args: --scene one-machine
# source: own output
# Before 3.7 the gateway is rejected without any request. A certificate for both uses fixes it.
get() { wget -qO- https://github.com/etcd-io/etcd/releases/download/v$1/etcd-v$1-linux-amd64.tar.gz | tar xz; mv etcd-v$1-linux-amd64 $1; }
get 3.4.23
openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -subj /CN=ca -days 9 2> /dev/null
leaf() { openssl req -newkey rsa:2048 -nodes -keyout $1.key -subj /CN=$1 2> /dev/null | openssl x509 -req -CA ca.crt -CAkey ca.key -days 9 -out $1.crt -extfile <(printf "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=$2\n") 2> /dev/null; }
leaf server serverAuth; leaf both serverAuth,clientAuth
for own in server both; do
  3.4.23/etcd --data-dir d --trusted-ca-file ca.crt --cert-file $own.crt --key-file $own.key --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379 > log 2>&1 &
  sleep 3; grep -c 'rejected connection.*incompatible key usage' log
  curl -s -o /dev/null -w '%{http_code}\n' --cacert ca.crt --cert both.crt --key both.key https://127.0.0.1:2379/v3/kv/range -d '{"key":"aw=="}'
  kill $!; wait
done
