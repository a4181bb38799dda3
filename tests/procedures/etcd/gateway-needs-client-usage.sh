# args: --scene one-machine
# source: recorded etcd 3.7.4
# With --client-cert-auth the HTTP gateway logs in with the server's certificate, and fails if that is not for clients too.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.7.4-linux-amd64:$PATH
authority() { openssl req -x509 -newkey rsa:2048 -nodes -keyout $1.key -out $1.crt -subj /CN=$1 -days 9 2> /dev/null; }
leaf() { openssl req -newkey rsa:2048 -nodes -keyout $1.key -subj /CN=$1 2> /dev/null | openssl x509 -req -CA $2.crt -CAkey $2.key -days 9 -out $1.crt -extfile <(printf "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=$3\n") 2> /dev/null; }
authority ca; leaf server ca serverAuth; leaf user ca clientAuth
etcd --data-dir d --client-cert-auth --trusted-ca-file ca.crt --cert-file server.crt --key-file server.key --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379 > log 2>&1 &
sleep 3
etcdctl --cacert ca.crt --cert user.crt --key user.key put k v
curl -s -o /dev/null -w '%{http_code}\n' --cacert ca.crt --cert user.crt --key user.key https://127.0.0.1:2379/v3/kv/range -d '{"key":"aw=="}'
grep -o 'certificate specifies an incompatible key usage' log | sort -u
kill $!
