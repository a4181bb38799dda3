# args: --profile 3.7 --members 1
# source: own output
U="--listen-client-urls http://127.0.0.1:4179 --advertise-client-urls http://127.0.0.1:4179 --listen-peer-urls http://127.0.0.1:4180"
timeout 2 etcd $U --log-outputs stdout,etcd.log --enable-pprof > out 2> err; cat err; cmp out etcd.log && tail -n 4 out | jq -r .msg
timeout 2 etcd $U --log-level error --unsafe-no-fsync
timeout 2 etcd $U --log-format console 2>&1 | tail -n 1 | cut -f 2-4
for flags in '--log-format text' '--logger capnslog' '--log-outputs /no/such.log' '--tls-min-version 1.2' \
  '--tls-min-version TLS1.3 --cipher-suites TLS_AES_128_GCM_SHA256' '--tls-min-version TLS1.3 --tls-max-version TLS1.2' \
  '--compact-hash-check-time 0s' '--feature-gates LeaseCheckpointPersist=true'; do
  etcd $U $flags 2>&1 | jq -r .error
done
etcd $U --peer-crl-file a.crl; echo "status $?"
