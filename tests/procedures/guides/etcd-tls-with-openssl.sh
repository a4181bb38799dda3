# args: --scene three-machines
# source: own output
# Certificates in the manner of Kubespray's etcd role, then a rolling change from http to https.
cat > openssl.conf <<'END'
[req]
req_extensions = requested
distinguished_name = empty
[empty]
[ requested ]
subjectAltName = @names
[ member ]
basicConstraints = CA:FALSE
extendedKeyUsage = clientAuth, serverAuth
subjectKeyIdentifier=hash
authorityKeyIdentifier=keyid,issuer
subjectAltName = @names
[names]
DNS.1 = localhost
IP.1 = 10.240.0.10
IP.2 = 10.240.0.11
IP.3 = 10.240.0.12
END
openssl genrsa -out ca-key.pem 2048
openssl req -x509 -new -nodes -key ca-key.pem -days 36500 -out ca.pem -subj /CN=etcd-ca
for name in member admin; do
  openssl ecparam -name prime256v1 -genkey -out $name-key.pem
  openssl req -new -key $name-key.pem -out $name.csr -subj /CN=etcd-$name -config openssl.conf
  openssl x509 -req -in $name.csr -CA ca.pem -CAkey ca-key.pem -CAcreateserial -out $name.pem -days 36500 \
    -extensions member -extfile openssl.conf 2> /dev/null
done
for n in 0 1 2; do ssh -n controller-$n systemctl start etcd --no-block; done; sleep 3
etcdctl put kept yes
for n in 0 1 2; do
  scp ca.pem member.pem member-key.pem controller-$n:/etc/
  ssh controller-$n <<'END'
sed -i -e '/client-urls/s/http:/https:/g' \
  -e 's#--data-dir#--cert-file /etc/member.pem --key-file /etc/member-key.pem --trusted-ca-file /etc/ca.pem &#' \
  /etc/systemd/system/etcd.service
systemctl daemon-reload; systemctl restart etcd
END
done
export ETCDCTL_CACERT=ca.pem ETCDCTL_CERT=admin.pem ETCDCTL_KEY=admin-key.pem
etcdctl get kept; etcdctl endpoint health --cluster 2>&1 | cut -d : -f 1-3 | sort
openssl s_client -connect 10.240.0.10:2379 -CAfile ca.pem -cert admin.pem -key admin-key.pem < /dev/null 2> /dev/null |
  openssl x509 -noout -subject -checkend 86400
curl -sS --cacert ca.pem --cert admin.pem --key admin-key.pem https://controller-0:2379/health 2>&1 | head -n 1
curl -sS --cacert ca.pem --cert admin.pem --key admin-key.pem --resolve localhost:2379:10.240.0.10 https://localhost:2379/health
