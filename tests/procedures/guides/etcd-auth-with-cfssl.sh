# args: --profile 3.7 --members 1
# source: own output
# CoreOS's short recipe for certificates, then users as on etcd.io, identified by common name.
echo '{"CN": "CA"}' | cfssl gencert -initca - 2> /dev/null | cfssljson -bare ca -
echo '{"signing": {"default": {"expiry": "43800h", "usages": ["signing", "server auth", "client auth"]}}}' > config.json
for name in server root reader; do
  [ $name = server ] && address=127.0.0.1,localhost || address=
  echo '{"CN": "'$name'", "hosts": [""]}' |
    cfssl gencert -config=config.json -ca=ca.pem -ca-key=ca-key.pem -hostname="$address" - 2> /dev/null | cfssljson -bare $name
done
etcd --data-dir d --listen-peer-urls http://127.0.0.1:4180 --client-cert-auth --trusted-ca-file ca.pem \
  --cert-file server.pem --key-file server-key.pem \
  --listen-client-urls https://127.0.0.1:4179 --advertise-client-urls https://127.0.0.1:4179 2> log &
as() { etcdctl --endpoints localhost:4179 --cacert ca.pem --cert $1.pem --key $1-key.pem "${@:2}" 2>&1 | tail -n 1; }
sleep 3
as root role add root; as root user add root --no-password; as root user grant-role root root
as root role add read; as root role grant-permission read read /app/ --prefix
as root user add reader --no-password; as root user grant-role reader read
as root auth enable
as root put /app/a 1; as reader get /app/a; as reader put /app/a 2; as server get /app/a
kill $!
