# args: --scene scratch
# source: own output
# Kubernetes the Hard Way, 1.21 edition: certificates from cfssl, and three members with TLS.
# ssh and scp replace gcloud, and `ip` replaces the cloud's lookup of the address.
set -e
echo '{"signing": {"default": {"expiry": "8760h"}, "profiles": {"kubernetes":
  {"usages": ["signing", "key encipherment", "server auth", "client auth"], "expiry": "8760h"}}}}' > ca-config.json
request() { echo "{\"CN\": \"$1\", \"key\": {\"algo\": \"$3\", \"size\": $4}, \"names\": [{\"C\": \"US\", \"O\": \"$2\"}]}"; }
request Kubernetes Kubernetes rsa 2048 > ca-csr.json
cfssl gencert -initca ca-csr.json 2> /dev/null | cfssljson -bare ca
sign() {
  cfssl gencert -ca=ca.pem -ca-key=ca-key.pem -config=ca-config.json -profile=kubernetes $2 $1-csr.json 2> /dev/null |
    cfssljson -bare $1
}
# The guide uses RSA throughout, which takes too long for a test.
request admin system:masters ecdsa 256 > admin-csr.json; sign admin
request system:node:worker-0 system:nodes ecdsa 256 > worker-0-csr.json; sign worker-0 -hostname=worker-0,10.240.0.20
for name in kube-controller-manager kube-proxy kube-scheduler service-account; do
  request system:$name system:$name ecdsa 256 > $name-csr.json; sign $name
done
request kubernetes Kubernetes rsa 2048 > kubernetes-csr.json
sign kubernetes -hostname=10.32.0.1,10.240.0.10,10.240.0.11,10.240.0.12,127.0.0.1,kubernetes,kubernetes.default
openssl verify -CAfile ca.pem admin.pem worker-0.pem kube-proxy.pem kubernetes.pem

cat > install.sh <<'END'
wget -q --https-only --timestamping https://github.com/etcd-io/etcd/releases/download/v3.4.15/etcd-v3.4.15-linux-amd64.tar.gz
tar -xf etcd-v3.4.15-linux-amd64.tar.gz
sudo mv etcd-v3.4.15-linux-amd64/etcd* /usr/local/bin/
sudo mkdir -p /etc/etcd /var/lib/etcd
sudo chmod 700 /var/lib/etcd
sudo cp ca.pem kubernetes-key.pem kubernetes.pem /etc/etcd/
ip=$(ip addr show eth0 | grep 'inet ' | awk '{print $2}' | cut -d / -f 1)
cat <<UNIT | sudo tee /etc/systemd/system/etcd.service > /dev/null
[Service]
Type=notify
ExecStart=/usr/local/bin/etcd --name $(hostname -s) --data-dir=/var/lib/etcd \\
  --cert-file=/etc/etcd/kubernetes.pem --key-file=/etc/etcd/kubernetes-key.pem \\
  --peer-cert-file=/etc/etcd/kubernetes.pem --peer-key-file=/etc/etcd/kubernetes-key.pem \\
  --trusted-ca-file=/etc/etcd/ca.pem --peer-trusted-ca-file=/etc/etcd/ca.pem \\
  --client-cert-auth --peer-client-cert-auth \\
  --listen-peer-urls https://$ip:2380 --initial-advertise-peer-urls https://$ip:2380 \\
  --listen-client-urls https://$ip:2379,https://127.0.0.1:2379 --advertise-client-urls https://$ip:2379 \\
  --initial-cluster-token etcd-cluster-0 --initial-cluster-state new \\
  --initial-cluster controller-0=https://10.240.0.10:2380,controller-1=https://10.240.0.11:2380,controller-2=https://10.240.0.12:2380
Restart=on-failure
RestartSec=5
[Install]
WantedBy=multi-user.target
UNIT
sudo systemctl daemon-reload
sudo systemctl enable etcd 2> /dev/null
sudo systemctl start etcd
END
for host in controller-{0,1,2}; do
  scp ca.pem ca-key.pem kubernetes{,-key}.pem service-account{,-key}.pem install.sh $host:~/
  ssh -n $host bash -e install.sh &
done
wait
ssh -n controller-0 sudo ETCDCTL_API=3 etcdctl member list --endpoints=https://127.0.0.1:2379 \
  --cacert=/etc/etcd/ca.pem --cert=/etc/etcd/kubernetes.pem --key=/etc/etcd/kubernetes-key.pem
