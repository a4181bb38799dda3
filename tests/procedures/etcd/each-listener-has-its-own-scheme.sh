# args: --profile 3.7 --members 1
# source: own output
cert() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -out $1.crt -subj /CN=$2 -addext subjectAltName=IP:127.0.0.1 2> /dev/null; }
cert server old; cert peer peer; cert other other; cat peer.crt other.crt > peers.crt
etcd --listen-client-urls https://127.0.0.1:4179,http://127.0.0.1:4178 --advertise-client-urls https://127.0.0.1:4179 \
  --listen-metrics-urls https://127.0.0.1:4181 --cert-file server.crt --key-file server.key --name a \
  --listen-peer-urls https://127.0.0.1:4180 --initial-advertise-peer-urls https://127.0.0.1:4180 \
  --peer-cert-file peer.crt --peer-key-file peer.key --peer-trusted-ca-file peers.crt --peer-cert-allowed-cn peer \
  --cors http://good.example:80 --host-whitelist 127.0.0.1 > log 2>&1 &
sleep 3
etcdctl --endpoints 127.0.0.1:4178 put a b
etcdctl --endpoints https://127.0.0.1:4179 --cacert server.crt get a --print-value-only
curl -s --cacert server.crt https://127.0.0.1:4181/health; echo
curl -s --cacert peer.crt --cert peer.crt --key peer.key https://127.0.0.1:4180/members | jq -r '.[].name'
curl -s --cacert peer.crt --cert other.crt --key other.key https://127.0.0.1:4180/members || echo rejected
for origin in good bad; do curl -si -H "Origin: http://$origin.example:80" 127.0.0.1:4178/version | grep -c Allow-Origin; done
curl -s -o /dev/null -w '%{http_code}\n' localhost:4178/version
# A new certificate is served at once, and a client that trusts only the old one is logged.
cp server.crt old.crt; cert server new
etcdctl --endpoints https://127.0.0.1:4179 --cacert server.crt get a --print-value-only
etcdctl --endpoints https://127.0.0.1:4179 --cacert old.crt --command-timeout 1s get a 2> /dev/null
grep 'rejected conn' log | jq -r '.msg + ": " + .error' | sort -u
