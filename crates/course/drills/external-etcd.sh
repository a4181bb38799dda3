cat > kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
encryptionAlgorithm: ECDSA-P256
END
scp -q kubeadm.yaml etcd-server:/tmp/
ssh etcd-server 'cat > /etc/systemd/system/etcd.service' <<END
[Unit]
Description=etcd key-value store

[Service]
User=etcd
Type=notify
ExecStart=/usr/bin/etcd \\
  --name etcd-server \\
  --data-dir=/var/lib/etcd-data \\
  --cert-file=/etc/etcd/pki/etcd.pem \\
  --key-file=/etc/etcd/pki/etcd-key.pem \\
  --trusted-ca-file=/etc/etcd/pki/ca.pem \\
  --client-cert-auth \\
  --peer-cert-file=/etc/etcd/pki/etcd.pem \\
  --peer-key-file=/etc/etcd/pki/etcd-key.pem \\
  --peer-trusted-ca-file=/etc/etcd/pki/ca.pem \\
  --peer-client-cert-auth \\
  --listen-peer-urls https://172.30.3.2:2380 \\
  --initial-advertise-peer-urls https://172.30.3.2:2380 \\
  --listen-client-urls https://172.30.3.2:2379,https://127.0.0.1:2379 \\
  --advertise-client-urls https://172.30.3.2:2379 \\
  --initial-cluster etcd-server=https://172.30.3.2:2380
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
END
ssh etcd-server 'for name in etcd-ca etcd-server apiserver-etcd-client; do
kubeadm init phase certs $name --config /tmp/kubeadm.yaml > /dev/null
done
useradd etcd
mkdir -p /etc/etcd/pki /var/lib/etcd-data
cd /etc/kubernetes/pki
mv etcd/ca.crt /etc/etcd/pki/ca.pem
mv etcd/ca.key /etc/etcd/pki/ca-key.pem
mv etcd/server.crt /etc/etcd/pki/etcd.pem
mv etcd/server.key /etc/etcd/pki/etcd-key.pem
chown etcd:etcd /etc/etcd/pki/etcd-key.pem /var/lib/etcd-data
chmod 700 /var/lib/etcd-data
systemctl daemon-reload
systemctl enable --now etcd 2> /dev/null'
pki=/etc/kubernetes/pki
mkdir -p $pki/etcd
scp -q etcd-server:/etc/etcd/pki/ca.pem $pki/etcd/ca.crt
for end in crt key; do scp -q etcd-server:$pki/apiserver-etcd-client.$end $pki/; done
ssh etcd-server rm -r $pki /tmp/kubeadm.yaml
cat >> kubeadm.yaml <<END
etcd:
  external:
    endpoints:
    - https://172.30.3.2:2379
    caFile: $pki/etcd/ca.crt
    certFile: $pki/apiserver-etcd-client.crt
    keyFile: $pki/apiserver-etcd-client.key
END
unset pki end
systemctl enable --now containerd kubelet
kubeadm init --config kubeadm.yaml
mkdir -p .kube; cp /etc/kubernetes/admin.conf .kube/config; rm kubeadm.yaml
