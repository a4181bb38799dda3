# args: --profile 3.7 --members 1
# source: own output
openssl ecparam -name prime256v1 -genkey -out k
openssl req -x509 -key k -out c -subj /CN=s -addext subjectAltName=IP:127.0.0.1
etcd --data-dir d --listen-client-urls https://127.0.0.1:4179 --advertise-client-urls https://127.0.0.1:4179 \
  --listen-peer-urls http://127.0.0.1:4180 --cert-file c --key-file k 2> log &
sleep 3
for options in '--tls-max 1.1' '--tlsv1.3 --tls-max 1.2' '--tls-max 1.2 --ciphers ECDHE-ECDSA-AES128-GCM-SHA256'; do
  curl -sS --cacert c $options -o /dev/null https://127.0.0.1:4179/health; echo "rc $?"
done
for options in -tls1_1 '-tls1_2 -cipher ECDHE-ECDSA-AES256-GCM-SHA384' -tls1_3; do
  openssl s_client $options -connect 127.0.0.1:4179 < /dev/null 2>&1 | grep New,
done
kill $!
